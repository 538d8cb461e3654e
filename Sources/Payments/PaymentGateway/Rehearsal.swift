import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
package import SystemIO

/// Plays an adapter's scenes against the provider, with the conversations that serve the nodes.
package struct Rehearsal {
    private let adapter: any ProviderAdapter
    private let caller: BlockingCaller

    private static let repetitionsMax = 60
    /// Stays below the 25 calls a second of Stripe's sandbox.
    private static let callInterval = Milliseconds(50)

    package init(_ configuration: GatewayConfiguration) throws(SystemError) {
        (adapter, caller) = (configuration.adapter, try BlockingCaller(configuration))
    }

    /// Prints a line for each scene.
    /// - Returns: how many differ from what we expect.
    package func run() -> Int {
        adapter.scenes.count { scene in
            let difference = play(scene)
            writeToStandardOutput(
                difference.map { "DIFFERS  \(scene.name): \($0)\n" } ?? "ok       \(scene.name)\n")
            return difference != nil
        }
    }

    /// - Returns: the first difference. Later steps would only repeat it.
    private func play(_ scene: Scene) -> String? {
        let terms = PaymentTerms(
            id: "rehearsal_\(UInt64.random(in: 0...UInt64.max))", amount: Scene.amount,
            currency: scene.currency, token: "", beganAt: caller.now)
        var reference = ""
        for (number, (step, expected)) in zip(1..., scene.steps) {
            let mayWait = expected.hasPrefix(Scene.later)
            let wanted = String(expected.dropFirst(mayWait ? Scene.later.count : 0))
            var found = take(step, number, of: terms, reference)
            for _ in 0..<Self.repetitionsMax where mayWait && found.summary != wanted {
                caller.pause(for: .seconds(2))
                found = take(step, number, of: terms, reference)
            }
            var summary = found.summary
            if case .payment(let payment) = found {
                if reference.isEmpty { reference = payment.reference }
                if reference != payment.reference { summary = "a second payment" }
            }
            guard summary != wanted else { continue }
            if case .problem(let problem) = found { summary += ": \(problem.detail)" }
            // A step's details may have the key.
            let name = "\(step)".prefix { $0 != "(" }
            return "step \(number) (\(name)) of \(reference.isEmpty ? terms.id : reference) "
                + "should give '\(wanted)', but gave '\(summary)'"
        }
        return nil
    }

    private func take(
        _ step: Scene.Step, _ number: Int, of terms: PaymentTerms, _ reference: String
    ) -> Finding {
        let id = terms.id
        let request: PaymentRequest
        switch step {
        case .create: request = .create(terms)
        case .fetch: request = .fetch(id: id, reference: reference)
        case .find: request = .fetch(id: id, reference: nil)
        case .cancel: request = .cancel(id: id, reference: reference)
        case .confirm(let token, let proof):
            request = .confirm(
                PaymentConfirmation(reference: reference, id: id, token: token, proof: proof))
        case .refund(let amount):
            request = .refund(
                RefundTerms(
                    id: "\(id)_\(amount)", paymentReference: reference, amount: amount,
                    currency: terms.currency))
        case .findDispute(let call): return dispute(of: id, listedBy: call)
        }
        return finish(adapter.conversation(for: request, key: "\(id):\(number)", at: caller.now))
    }

    private func dispute(of id: String, listedBy call: OutgoingCall) -> Finding {
        let page = send(call).flatMap { adapter.reviewPage($0, page: nil, at: caller.now) }
        for item in page?.items ?? [] {
            let found = finish(item.conversation)
            if case .dispute(let dispute) = found, dispute.payment != id { continue }
            return found
        }
        return .problem(ProviderProblem(.notFound, "no event reports a dispute"))
    }

    private func finish(_ conversation: any Conversation) -> Finding {
        var conversation = conversation
        var step = conversation.begin()
        while true {
            switch step {
            case .call(let call): step = conversation.takeResponse(send(call))
            case .end(let finding): return finding
            }
        }
    }

    private func send(_ call: OutgoingCall) -> WebResponse? {
        caller.pause(for: Self.callInterval)
        let response = caller.send(call).response
        guard adapter.shouldRepeat(call, after: response) else { return response }
        caller.pause(for: .seconds(2))
        return caller.send(call).response
    }
}
