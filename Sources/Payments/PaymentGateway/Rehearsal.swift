import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
package import SystemIO

/// Implements `holdfast-payments --rehearse`. It runs an adapter's test cases against the
/// provider's test account, with the same code that serves the nodes, and prints each difference
/// from what Holdfast expects.
package struct Rehearsal {
    private let adapter: any ProviderAdapter
    private let caller: BlockingCaller

    /// How often a step is repeated, two seconds apart, while its result may still change.
    private static let repetitionsMax = 60

    package init(_ configuration: GatewayConfiguration) throws(SystemError) {
        adapter = configuration.adapter
        caller = try BlockingCaller(configuration)
    }

    /// Prints a line for each test case.
    /// - Returns: how many differ from what we expect.
    package func run() -> Int {
        adapter.testCases.count { testCase in
            let difference = runTestCase(testCase)
            writeToStandardOutput(
                difference.map { "DIFFERS  \(testCase.name): \($0)\n" }
                    ?? "ok       \(testCase.name)\n")
            return difference != nil
        }
    }

    /// Runs one test case.
    /// - Returns: a description of the first difference, or nil. Later steps would only repeat it.
    private func runTestCase(_ testCase: ProviderTestCase) -> String? {
        let terms = PaymentTerms(
            id: "rehearsal_\(UInt64.random(in: 0...UInt64.max))", amount: ProviderTestCase.amount,
            currency: testCase.currency, token: "", beganAt: caller.now,
            purpose: PaymentPurpose(
                description: "Holdfast's rehearsal: Così fan tutte", order: "ord_rehearsal",
                event: "evt_rehearsal", reference: "rehearsal"))
        var reference = ""
        for (number, (step, expected)) in zip(1..., testCase.steps) {
            let mayWait = expected.hasPrefix(ProviderTestCase.laterPrefix)
            let wanted = String(
                expected.dropFirst(mayWait ? ProviderTestCase.laterPrefix.count : 0))
            var found = runStep(step, number, of: terms, reference)
            for _ in 0..<Self.repetitionsMax where mayWait && found.summary != wanted {
                caller.pause(for: .seconds(2))
                found = runStep(step, number, of: terms, reference)
            }
            var summary = found.summary
            if case .payment(let payment) = found {
                if reference.isEmpty { reference = payment.reference }
                if reference != payment.reference { summary = "a second payment" }
            }
            guard summary != wanted else { continue }
            if case .problem(let problem) = found { summary += ": \(problem.detail)" }
            // Leave out the step's payload, which may contain the API key.
            let name = "\(step)".prefix { $0 != "(" }
            return "step \(number) (\(name)) of \(reference.isEmpty ? terms.id : reference) "
                + "should give '\(wanted)', but gave '\(summary)'"
        }
        return nil
    }

    private func runStep(
        _ step: ProviderTestCase.Step, _ number: Int, of terms: PaymentTerms, _ reference: String
    ) -> Finding {
        let id = terms.id
        let request: PaymentRequest
        // Whether the step expects the provider to refuse an optional field.
        var mayOmitField = false
        switch step {
        case .create: request = .create(terms)
        case .fetch: request = .fetch(id: id, reference: reference)
        case .find: request = .fetch(id: id, reference: nil)
        case .cancel: request = .cancel(id: id, reference: reference)
        case .confirm(let token, let proof):
            request = .confirm(
                PaymentConfirmation(reference: reference, id: id, token: token, proof: proof))
        case .pay(let tokenCall, let address):
            guard let token = readableToken(from: tokenCall, for: terms) else {
                return .problem(ProviderProblem(.badGateway, "no token could be made and read"))
            }
            request = .confirm(
                PaymentConfirmation(
                    reference: reference, id: id, token: token, receiptAddress: address))
            mayOmitField = address == ProviderTestCase.invalidAddress
        case .refund(let amount):
            request = .refund(
                RefundTerms(
                    id: "\(id)_\(amount)", paymentReference: reference, amount: amount,
                    currency: terms.currency))
        case .findDispute(let call): return dispute(of: id, listedBy: call)
        }
        let (finding, rejection) = finish(
            adapter.conversation(for: request, key: "\(id):\(number)", at: caller.now))
        // If the payment only worked after a refused field was left out, report that as a problem,
        // because the shop should know that the field is missing.
        guard case .payment = finding, let rejection, !mayOmitField else { return finding }
        let detail = "the provider rejected a request: \(rejection.code) \(rejection.parameter)"
        return .problem(ProviderProblem(.badGateway, detail))
    }

    /// Makes a token as a buyer's page does, and reads it as the gateway does for the receipt.
    private func readableToken(from call: OutgoingCall, for terms: PaymentTerms) -> String? {
        var terms = terms
        let made = caller.send(call).response.flatMap { try? JSONValue(parsing: $0.body) }
        terms.token = made?["id"]?.text ?? ""
        let read = adapter.receiptCall(for: terms).flatMap { caller.send($0).response }
        return read?.status == 200 ? terms.token : nil
    }

    private func dispute(of id: String, listedBy call: OutgoingCall) -> Finding {
        let page = caller.send(call).response
            .flatMap { adapter.reviewPage($0, page: nil, at: caller.now) }
        for item in page?.items ?? [] {
            let (found, _) = finish(item.conversation)
            if case .dispute(let dispute) = found, dispute.payment != id { continue }
            return found
        }
        return .problem(ProviderProblem(.notFound, "no event reports a dispute"))
    }

    /// Runs a conversation to its end.
    private func finish(_ conversation: any Conversation) -> (Finding, ProviderRejection?) {
        var conversation = conversation
        var step = conversation.begin()
        while true {
            switch step {
            case .call(let call): step = conversation.takeResponse(caller.send(call).response)
            case .end(let finding): return (finding, conversation.rejection)
            }
        }
    }
}
