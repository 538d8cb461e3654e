package import Inventory
import Primitives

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
        if case .make(let command) = self { command.bits } else { nil }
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
