import HTTPProtocol
import PaymentProtocol

/// The page on which a buyer approves or declines a simulated payment, as with 3-D Secure.
enum BankPage {
    /// Whether the request asks for HTML, as a browser's does.
    static func isWanted(by head: RequestHead) -> Bool {
        let accept = head.fields.values("accept")
        // `*/*` also accepts HTML, but doesn't ask for it.
        let ranges = accept.flatMap { $0.split(whereSeparator: ",; \t".utf8.contains) }
        return ranges.contains { String(decoding: $0, as: UTF8.self).lowercased() == "text/html" }
            && MediaType.quality(type: "text", subtype: "html", accept: accept) > 0
    }

    /// Whether a request's body comes from the page's "Decline" button.
    static func declines(_ body: some Sequence<UInt8>) -> Bool {
        body.elementsEqual("decision=decline".utf8)
    }

    /// - Parameter payment: nil if the provider doesn't know it.
    static func response(for payment: ProviderPayment?) -> HTTPResponse {
        var headers = HeaderBlock()
        headers.add("Content-Type", fixed: "text/html; charset=utf-8")
        headers.add("Cache-Control", fixed: "no-store")
        let page = """
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>Test bank</title>
            <link rel="icon" href="data:,">
            <style>
            body { max-width: 26rem; margin: 15vh auto; padding: 1rem; font: 1rem/1.5 system-ui }
            button { margin-right: .5rem; padding: .7rem 1.5rem; border: 1px solid #1d4ed8;
              border-radius: .6rem; background: none; color: inherit; font: inherit }
            button:first-of-type { background: #1d4ed8; color: #fff }
            </style>
            <main>
            <p>Test bank. No money moves here.</p>
            \(payment.map(content) ?? ending("This payment is unknown"))
            </main>
            """
        return HTTPResponse(
            payment == nil ? .notFound : .ok, headers: headers, body: Array(page.utf8))
    }

    private static func content(_ payment: ProviderPayment) -> String {
        switch payment.status {
        case .requiresAction: question(payment)
        case .requiresConfirmation, .processing, .succeeded: ending("You have approved the payment")
        case .declined: ending("The payment was declined")
        case .cancelled: ending("The payment was cancelled")
        }
    }

    /// The form with both buttons. The browser formats the amount, because it knows each currency's
    /// decimals.
    private static func question(_ payment: ProviderPayment) -> String {
        """
        <h1>Do you want to pay <span id="amount"></span>?</h1>
        <form method="post">
        <button name="decision" value="approve">Approve</button>
        <button name="decision" value="decline">Decline</button>
        </form>
        <script>
        const money = new Intl.NumberFormat("en",
          { style: "currency", currency: "\(payment.currency.filter(\.isLetter))" });
        document.getElementById("amount").textContent =
          money.format(\(payment.amount) / 10 ** money.resolvedOptions().maximumFractionDigits);
        </script>
        """
    }

    /// The result, and a button back to the shop. The button closes the tab if the buyers' page has
    /// opened one for the bank. Otherwise, it goes back in the history: two steps if this page
    /// follows the bank's own form, and else one.
    private static func ending(_ outcome: String) -> String {
        """
        <h1>\(outcome)</h1>
        <p>The shop shows how your order goes on.</p>
        <button onclick="window.close(); history.go(document.referrer === location.href ? -2 : -1)">
        Back to the shop</button>
        """
    }
}
