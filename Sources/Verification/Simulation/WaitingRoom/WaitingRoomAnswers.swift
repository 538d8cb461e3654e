import Inventory
import Primitives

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
