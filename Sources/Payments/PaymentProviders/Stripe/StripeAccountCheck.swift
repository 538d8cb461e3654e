import HTTPProtocol

// Stripe's part of `holdfast-payments --check`, which finds out whether the API key and the account
// allow everything that the shop needs.

extension StripeAdapter {
    /// Returns what the account's owner has to change, if anything.
    ///
    /// No call lists an API key's permissions, so each is tried with a call that can't move money.
    /// Stripe answers 403 if the key lacks the permission. Otherwise, it may answer 400 or 404.
    ///
    /// Stripe refuses too small an amount and a refund of an unknown payment before it looks at
    /// permissions, so those calls get a real PaymentIntent. It is never confirmed, and nodes
    /// ignore it because it has no id of ours.
    package func accountProblem(
        isRehearsal: Bool, calling send: (OutgoingCall) throws -> WebResponse
    ) throws -> String? {
        var missing: Set<String> = []
        @discardableResult
        func probe(_ resource: String, _ call: OutgoingCall) throws -> JSONValue? {
            let response = try send(call)
            let level = call.request.method == "GET" ? "Read" : "Write"
            if response.status == 403 { missing.insert("\"\(resource)\" to \(level)") }
            return try? JSONValue(parsing: response.body)
        }
        var terms: FormBody = [
            "amount": "2000", "currency": "usd", "description": "holdfast-payments --check",
        ]
        methods.add(to: &terms)
        let intents = "Payment Intents"
        let refunds = "Charges and Refunds"
        let created = try probe(intents, post(.createPayment, "/v1/payment_intents", terms))
        if let id = StripeIntent(created)?.id {
            let cancel = "/v1/payment_intents/\(percentEncoded(id))/cancel"
            try probe(intents, post(.cancelPayment, cancel, [:]))
            try probe(refunds, post(.createRefund, "/v1/refunds", ["payment_intent": id]))
        }
        // The remaining calls only read, or are invalid on purpose.
        try probe(refunds, post(.createRefund, "/v1/charges", [:]))
        try probe("Payment Methods", post(.createMethod, "/v1/payment_methods/pm_none", [:]))
        try probe("Confirmation Tokens", get(.fetchToken, "/v1/confirmation_tokens/ctoken_none"))
        try probe("Payment Disputes", get(.fetchDispute, "/v1/disputes", ["limit": "1"]))
        try probe("Events", get(.listEvents, "/v1/events", ["limit": "1"]))
        if isRehearsal { try probe("Client Confirmation Tokens", testTokenCall(card: "visa")) }
        guard missing.isEmpty else {
            return "the API key lacks permissions. Edit it in Stripe's dashboard, and set "
                + missing.sorted().joined(separator: ", ") + "."
        }
        return StripeIntent(created) == nil ? Self.explainRefusedPayment(created?["error"]) : nil
    }

    private static func explainRefusedPayment(_ error: JSONValue?) -> String? {
        guard let error else {
            return "the answer to a new payment isn't Stripe's. Check --provider-url and any proxy."
        }
        let code = error["code"]?.text
        if code == "testmode_charges_only"
            || error["message"]?.text?.contains("make live charges") == true
        {
            return "the account can't take real payments. Activate it in Stripe's dashboard."
        }
        // The trial payment is in dollars, which the shop needn't accept.
        if ["currency", "amount"].contains(error["param"]?.text) { return nil }
        return
            "Stripe refuses to create a payment\(code.map { " (\($0))" } ?? ""). Check that cards "
            + "are switched on in its dashboard, whose log has the reason."
    }
}
