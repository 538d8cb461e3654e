import HTTPProtocol
import Inventory
package import NodeCore

/// What decoding has found out about a request so far. It is kept until the request is answered,
/// because some requests are decoded more than once.
///
/// The decoder can't see the cluster's state; only the core (`NodeCore`) can. So if a decision
/// depends on the state, the decoder asks the core, and then decodes the request again.
///
/// For example, `POST /orders/{id}/cancel` arrives with the unknown field `"amount": 500`. The
/// first decoding only reads the order. The second finds the order in `lookup`, sees that it costs
/// 9000, and rejects the request, because ignoring the field would refund too much.
struct DecodingState: Sendable {
    /// The read of an order or hold that the decoder needs before it can ignore a field.
    enum Lookup {
        case unneeded
        case awaited
        case found(Outcome)
    }

    var ignored = IgnoredFields()
    var lookup = Lookup.unneeded
    /// A field that the request uses, but that nodes of an earlier version may not know. If the
    /// core answers that such nodes exist, the request is decoded again without this field.
    var newField: String?
    /// Set if `expected_amount` isn't a JSON integer. See `AmountComparison`.
    var comparison: AmountComparison?
    /// How many times the request was decoded again after a final answer from the core.
    /// `Incoming.callID` includes it, so that the leader doesn't take the new command for a retry.
    var round: UInt32 = 0
}

extension Request {
    /// Asks the core for an order or a hold. When it arrives, the request is decoded again, and
    /// finds the result in `decoding.lookup`.
    mutating func readThenDecodeAgain(_ read: ReadOperation) -> Decision {
        incoming.decoding.lookup = .awaited
        return .submit(.read(read, .linearizable))
    }
}

extension Incoming {
    /// Ignores an optional field whose value is well formed, but doesn't fit the rest of the
    /// request. The response warns about it.
    /// - Returns: false if the caller has to reject the request instead, because the client has
    ///   sent `Prefer: handling=strict`, or the field was already ignored once.
    mutating func ignore(_ name: String, for problem: Problem) -> Bool {
        guard !head.fields.prefersStrictHandling, decoding.ignored.invalidValueProblem(name) == nil
        else {
            return false
        }
        decoding.ignored.addInvalid(name, problem)
        return true
    }

    /// Returns the request to decode again, if the core's answer decides whether a field is
    /// ignored. Such an answer has changed no state. Returns nil if the answer goes to the client.
    package func requestToDecodeAgain(after answer: Answer) -> Incoming? {
        guard var incoming = revised(after: answer) else { return nil }
        // An answer is final unless it only tells the caller to try again.
        if answer.isFinal { incoming.decoding.round += 1 }
        return incoming
    }

    /// Returns the request with what the answer has revealed, or nil if that changes nothing.
    private func revised(after answer: Answer) -> Incoming? {
        if case .pending(let number)? = decoding.comparison {
            return comparing(number, with: answer)
        }
        if case .awaited = decoding.lookup, case .outcome(let outcome) = answer {
            if case .refused = outcome { return nil }
            var incoming = self
            incoming.decoding.lookup = .found(outcome)
            return incoming
        }
        switch answer {
        case .outcome(.refused(.fareInvalid(let error))):
            // An unknown ticket type is ignored only if the event has no types at all, because
            // `tickets` may then be a shop's own field. Otherwise the client gets the error.
            if case .unknownType(_, let known) = error, !known.isEmpty { return nil }
            return ignoringFares(for: error.problem)
        case .unknownSeats(let positions, .key(let field)):
            return ignoringFares(for: unknownSeats(positions, .key(field)))
        case .outcome(.refused(.eventInvalid(.cancellationInThePast))):
            var incoming = self
            return incoming.ignore("cancel_at", for: .cancellationInThePast) ? incoming : nil
        // Some nodes don't know the field. So do what an earlier version would: ignore the field,
        // or reject it in strict handling.
        case .unavailable(.membersAreOlder):
            var incoming = self
            guard let name = incoming.decoding.newField.take() else { return nil }
            incoming.decoding.ignored.addInvalid(
                name, .invalid(name, "works only after all nodes are upgraded"))
            return incoming
        default: return nil
        }
    }

    /// Returns the request without the `tickets` or `amounts` that the core has rejected, or nil if
    /// that field can't be ignored.
    private func ignoringFares(for problem: Problem) -> Incoming? {
        // The top-level field: `tickets` for an error in `tickets.A-1`.
        let name = String(problem.errors.first?.field.prefix { $0 != "." } ?? "")
        // A change to a hold may ignore either field. A new hold may ignore only `tickets`.
        guard endpoint == .amendHold || (endpoint == .hold && name == "tickets") else { return nil }
        var incoming = self
        return incoming.ignore(name, for: problem) ? incoming : nil
    }
}
