package import Inventory
import Primitives

// What `AnswerCheck` needs from each feature: a fingerprint (a hash of the parts of an answer that
// must be true), and the random bits that identify a command in the log.

extension FeatureOutcome {
    var fingerprint: UInt64 {
        switch self {
        case .allotments: AnswerKind.blocked.fingerprint
        case .key, .shop, .drawing, .certificate, .disputeAbovePayment: AnswerKind.done.fingerprint
        case .door(let outcome): outcome.fingerprint
        case .waitingRoom(let outcome): outcome.fingerprint
        case .wishes(let outcome): outcome.fingerprint
        }
    }
}

extension FeatureCommand {
    /// Random bits that distinguish this operation from all others.
    var ownBits: UInt128? {
        switch self {
        case .allotments, .door, .certificate, .resend: .none
        case .waitingRoom(let command): command.ownBits
        case .wishes(let command): command.ownBits
        }
    }
}

extension WaitingRoomOutcome {
    var fingerprint: UInt64 {
        switch self {
        case .queue(let queue):
            var hash = AnswerKind.queue.hash
            hash.combine(UInt64(queue.state.rawValue))
            hash.combine(UInt64(queue.ratePerSecond) << 32 | UInt64(queue.activeMax))
            return hash.value
        case .ticket(let ticket, _):
            // Hash only the ticket. A user who joins again gets the same ticket, but others may
            // have been admitted since.
            var hash = AnswerKind.ticket.hash
            hash.combine(ticket.ticket.bits)
            return hash.value
        }
    }
}

extension WaitingRoomCommand {
    var ownBits: UInt128? {
        if case .join(let command) = self { command.ticketBits } else { nil }
    }
}

extension WishOutcome {
    var fingerprint: UInt64 {
        var hash = AnswerKind.wish.hash
        switch self {
        case .list(let list): hash.combine("\(list)")
        case .wish(let wish, _): hash.combine("\(wish.id) \(wish.number ?? 0) \(wish.state)")
        }
        return hash.value
    }
}

extension WishCommand {
    var ownBits: UInt128? {
        if case .make(let command) = self { command.randomBits } else { nil }
    }
}

extension WishID {
    /// The id of the hold that the wish gets as its first offer.
    package var offeredHold: HoldID {
        var row = WishRow.blank
        row.id = self
        return row.hold
    }
}

extension Inventory {
    /// The fingerprint of the answer to a read of the wish.
    func fingerprint(of id: WishID, at event: EventID) -> UInt64 {
        do {
            return WishOutcome.wish(try wish(id, of: event), .first).fingerprint
        } catch {
            return error.fingerprint
        }
    }
}
