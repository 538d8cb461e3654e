import Inventory
import NodeCore
import Primitives

/// Scans the box office's tickets, including cancelled ones. Some scans are repeated, and some are
/// reported late.
struct Usher {
    private var random: PRNG

    init(_ random: PRNG) { self.random = random }

    mutating func scan(oneOf orders: [OrderView], at time: WallTime) -> WriteOperation? {
        let sold = orders.filter { !$0.tickets.isEmpty }
        guard !sold.isEmpty else { return nil }
        let order = sold.pick(&random)
        let (event, code) = (order.event.content.event.event, order.tickets.pick(&random).code.text)
        guard random.next(below: 5) > 0 else {
            return .feature(.door(.letOut(LetOut(event: event, code: code))))
        }
        let scan = Scan(
            code: code, gate: "gate", id: "\(random.next(below: 12))",
            at: random.next(below: 3) == 0 ? time : nil)
        return .feature(.door(.admit(AdmitGuests(event: event, scans: [scan]))))
    }
}

extension DoorOutcome {
    var fingerprint: UInt64 {
        guard case .verdict(let verdict) = self else { return AnswerKind.done.fingerprint }
        var hash = AnswerKind.ticket.hash
        switch verdict {
        case .admitted(_, let checkIn, _, _): hash.combine("admitted \(checkIn.at.rawValue)")
        case .alreadyAdmitted(_, let checkIn): hash.combine("refused \(checkIn.at.rawValue)")
        case .cancelled: hash.combine("cancelled")
        case .unknown: break
        }
        return hash.value
    }
}
