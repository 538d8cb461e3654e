import HTTPProtocol
import PaymentProviders
import Primitives

/// The page of a Checkout Session in our test double of Stripe. `GET /pay/{session}` shows it, and
/// a `POST` with a form such as `payment_method=pm_card_visa` pays.
extension StripeAccount {
    mutating func visitHostedPage(
        _ request: WebRequest, at now: WallTime
    ) throws(StripeProblem) -> WebResponse {
        let slot = try sessionSlot(String(request.path.dropFirst("/pay/".count)))
        let isPaying = request.method == "POST" && sessions[slot].state == .open
        if isPaying { try paySession(slot, request, at: now) }
        let session = sessions[slot]
        let state = session.intent.flatMap { intents[$0] }?.state
        if isPaying, case .requiresAction(_, let action) = state {
            return WebResponse(303, headers: ["location": action.page])
        }
        // The bank's page sends the buyer back with a query.
        if session.state == .complete, request.method == "POST" || request.query != nil {
            let url = session.successURL.replacing("{CHECKOUT_SESSION_ID}", with: session.id)
            return WebResponse(303, headers: ["location": url])
        }
        var problem: StripeProblem?
        if case .requiresPaymentMethod(let last) = state { problem = last }
        var page = WebResponse.page("text/html", Array(session.html(after: problem).utf8))
        page.headers["cache-control"] = "no-store"
        return page
    }

    private mutating func paySession(
        _ slot: Int, _ request: WebRequest, at now: WallTime
    ) throws(StripeProblem) {
        let id = sessions[slot].intent ?? addIntent(toSession: slot, at: now)
        var form = request
        form.body += "&return_url=\(sessions[slot].url)".utf8
        let parameters = try StripeParameters(of: form, .confirmIntent(id))
        do throws(StripeProblem) {
            _ = try confirm(id, StripeCall(form, .confirmIntent(id), parameters, at: now))
        } catch {
            // The page shows a decline, and the buyer may try again.
            guard error.kind == .card else { throw error }
        }
    }

    private mutating func addIntent(toSession slot: Int, at now: WallTime) -> String {
        let session = sessions[slot]
        let id = ids.next("pi", at: now)
        let intent = StripeIntent(
            id: id, secret: "\(id)_\(ids.next("secret", at: now))", amount: session.basket.amount,
            currency: session.basket.currency, metadata: session.intentMetadata, createdAt: now,
            isLive: isLive, methodTypes: [], allowsRedirects: true, confirmsManually: false,
            capturesManually: false, state: .requiresPaymentMethod(nil), sessionSlot: slot)
        intents.append(intent)
        sessions[slot].intent = id
        emit(.intentCreated, intent.json, because: nil, at: now)
        return id
    }
}

extension StripeSession {
    private static let form = """
        <form method="post">
          <label>Payment method <select name="payment_method">
            <option value="pm_card_visa">Card
            <option value="pm_card_chargeDeclined">Card that is declined
            <option value="pm_card_threeDSecure2Required">Card with 3-D Secure
            <option value="pm_card_refundFail">Card whose refunds fail
            <option value="pm_card_createDispute">Card with a chargeback
            <option value="pm_card_createDisputeInquiry">Card with an inquiry
            <option value="pm_debit">Debit that takes three days
            <option value="pm_debitFail">Debit that fails after three days
          </select></label>
          <button id="submit">Pay</button>
        </form>
        """

    fileprivate func html(after problem: StripeProblem?) -> String {
        let alert = problem.map { "<p role=\"alert\"><b>\(escaped($0.message))</b></p>" } ?? ""
        let back = cancelURL.map { "<p><a href=\"\(escaped($0))\">Back to the shop</a></p>" } ?? ""
        let content =
            switch state {
            case .open: alert + Self.form
            case .complete: "<p>You have already completed this payment.</p>"
            case .expired: "<p>This page has expired.</p>"
            }
        return """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <title>Test checkout</title>
            <link rel="icon" href="data:,">
            <style>
              body { font: 18px/1.5 system-ui; margin: 8vh auto; max-width: 24em; padding: 16px; }
              select, button { font: inherit; width: 100%; margin-bottom: 16px; padding: 12px; }
            </style>
            <main>
              <h1>Test checkout</h1>
              <p>This page stands in for Stripe's. No money moves.</p>
              <p>\(escaped(basket.names.joined(separator: ", "))): <b>\(price)</b></p>
              \(content)\(back)
            </main>
            """
    }

    /// Such as `45.00 EUR` or `4500 JPY` (docs.stripe.com/currencies).
    private var price: String {
        let whole = "bif clp djf gnf jpy kmf krw mga pyg rwf vnd vuv xaf xof xpf"
        let code = basket.currency.uppercased()
        if whole.contains(basket.currency) { return "\(basket.amount) \(code)" }
        let unit: Int64 = "bhd jod kwd omr tnd".contains(basket.currency) ? 1_000 : 100
        let decimals = String(unit + basket.amount % unit).dropFirst()
        return "\(basket.amount / unit).\(decimals) \(code)"
    }

    private func escaped(_ text: String) -> String {
        text.unicodeScalars.map { "&<\"".unicodeScalars.contains($0) ? "&#\($0.value);" : "\($0)" }
            .joined()
    }
}
