import HTTPProtocol
import Inventory
package import NodeCore

/// The findings about a request's body, kept until the request is answered.
struct BodyNotes: Sendable {
    /// The order that a cancellation must see before it can ignore a field.
    enum OrderLookup {
        case unneeded
        case awaited
        indirect case found(OrderView)
    }

    var ignored = IgnoredFields()
    var order = OrderLookup.unneeded
    /// The name of a field that counts, although older members may not know it.
    var newField: String?
    var comparison: AmountComparison?
    /// How many final answers of the core have led to another decoding.
    var round: UInt32 = 0
}

extension Incoming {
    /// Ignores an added field whose value has the right form, but doesn't fit the request.
    /// - Returns: false if the client wants nothing to be ignored.
    mutating func ignore(_ name: String, for problem: Problem) -> Bool {
        guard !head.fields.prefersStrictHandling, notes.ignored.misfit(name) == nil else {
            return false
        }
        notes.ignored.addInvalid(name, problem)
        return true
    }

    /// The request to decode again, if the core's answer decides whether a field is ignored.
    /// Nothing has been changed by then. Nil if the answer is for the client.
    package func reconsidered(after answer: Answer) -> Incoming? {
        guard var incoming = revised(after: answer) else { return nil }
        if answer.isFinal { incoming.notes.round += 1 }
        return incoming
    }

    private func revised(after answer: Answer) -> Incoming? {
        if case .pending(let number)? = notes.comparison { return comparing(number, with: answer) }
        switch answer {
        case .outcome(.order(let order, _)) where endpoint != .purchase:
            guard case .awaited = notes.order else { return nil }
            var incoming = self
            incoming.notes.order = .found(order)
            return incoming
        case .outcome(.refused(.fareInvalid(let fault))):
            // If the event has types, the client has meant one of them.
            if case .unknownType(_, let known) = fault, !known.isEmpty { return nil }
            return ignoringFares(for: fault.problem)
        case .unknownSeats(let positions, .key(let field)):
            return ignoringFares(for: unknownSeats(positions, .key(field)))
        case .outcome(.refused(.eventInvalid(.cancellationInThePast))):
            var incoming = self
            return incoming.ignore("cancel_at", for: .cancellationInThePast) ? incoming : nil
        // As an earlier version would, this ignores the field, or refuses it in strict handling.
        case .unavailable(.membersAreOlder):
            var incoming = self
            guard let name = incoming.notes.newField.take() else { return nil }
            incoming.notes.ignored.addInvalid(
                name, .invalid(name, "works only after all nodes are upgraded"))
            return incoming
        default: return nil
        }
    }

    private func ignoringFares(for problem: Problem) -> Incoming? {
        let name = String(problem.errors.first?.field.prefix { $0 != "." } ?? "")
        guard endpoint == .amendHold || endpoint == .hold && name == "tickets" else { return nil }
        var incoming = self
        return incoming.ignore(name, for: problem) ? incoming : nil
    }
}
