import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

extension Sample {
    static let queueView = QueueView(
        event: event, state: .open, isSoldOut: false, serving: 40, joined: 100, active: 7,
        ratePerSecond: 50, activeMax: 9, sessionSeconds: 600, remaining: 12,
        draw: DrawView(commitment: Digest256(high: 1, low: 2), secret: nil))

    static func ticketView(_ state: TicketView.State) -> TicketView {
        TicketView(ticket: ticket, state: state, queue: queueView)
    }
}
