import Inventory

extension WaitingRoomOutcome {
    var word: String {
        switch self {
        case .queue(let queue): "queue \(queue.state)"
        case .ticket(_, .first): "ticket"
        case .ticket(_, .replayed): "ticket again"
        }
    }
}

extension WaitingRoomRefusal {
    var word: String {
        switch self {
        case .admissionRequired(let fault): "admission \(fault)"
        case .queueInvalid(let fault): "queue \(fault)"
        }
    }
}
