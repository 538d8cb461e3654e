import Inventory

extension WaitingRoomOutcome {
    var tag: String {
        switch self {
        case .queue(let queue): "queue \(queue.state)"
        case .ticket(_, .first): "ticket"
        case .ticket(_, .replayed): "ticket again"
        }
    }
}

extension WaitingRoomRefusal {
    var tag: String {
        switch self {
        case .admissionRequired(let fault): "admission \(fault)"
        case .queueInvalid(let fault): "queue \(fault)"
        }
    }
}

extension Outcome {
    var ticket: TicketView? {
        guard case .feature(.waitingRoom(.ticket(let view, _))) = self else { return nil }
        return view
    }
}
