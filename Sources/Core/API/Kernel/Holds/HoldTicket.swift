import HTTPProtocol
import Inventory

extension DescribedParameter {
    static let queueTicket = DescribedParameter("Queue-Ticket", .word)
}

extension Incoming {
    /// The ticket for a hold, from its body or header. Text that can't be a ticket counts as
    /// somebody else's, so it is refused only if a ticket is needed.
    func ticket(inBody text: String?, for event: EventID) throws(Problem) -> TicketID? {
        let header = head.fields.first("queue-ticket").map { String(decoding: $0, as: UTF8.self) }
        if let text, let header, text != header {
            throw .invalid("queue_ticket", "differs from the Queue-Ticket header")
        }
        return (text ?? header).map { TicketID($0) ?? TicketID(beside: event, bits: 0) }
    }
}
