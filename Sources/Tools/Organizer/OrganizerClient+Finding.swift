import CommandSupport
import HTTPProtocol
import Inventory
import SystemIO

// Finds the order that a person has named in a command.

extension OrganizerClient {
    /// The path of the order that has this id, this `number` or this `reference`.
    /// - Parameter orOfMoney: whether any other whole name will do otherwise, such as the reference
    ///   of a payment or a ticket's code.
    func pathOfOrder(_ typed: String, orOfMoney: Bool = false) throws(CommandError) -> String {
        if typed.lowercased().hasPrefix("ord_") { return path("/orders", typed) }
        let number = OrderNumber(typed: typed)?.text
        func isNamed(_ order: OrderOverview) -> Bool {
            order.reference == typed || number != nil && order.number == number
        }
        let matches = try listInAllGroups("/orders/search", [("q", typed)]).map(OrderOverview.init)
        var found = matches.filter(isNamed)
        if found.isEmpty, orOfMoney { found = matches }
        // Prefer orders that weren't exchanged, because an order's replacement has its reference
        // too.
        let current = found.filter { !$0.wasExchanged }
        if !current.isEmpty { found = current }
        if found.count == 1 { return path("/orders", found[0].id ?? "") }
        let wanted = "the number or reference \(typed)"
        guard !found.isEmpty else { throw CommandError("no order has \(wanted)") }
        let rows = found.map { [$0.id, $0.event, $0.status, $0.user] }
        writeToStandardError(textTable(["ORDER", "EVENT", "STATUS", "USER"], sparse: rows))
        throw CommandError("\(found.count) orders have \(wanted); name one by its id")
    }
}
