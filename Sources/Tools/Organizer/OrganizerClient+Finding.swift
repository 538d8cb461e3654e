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
        let matches =
            if try canSearchAllEvents {
                try listInAllGroups("/orders/search", [("q", typed)]).map(OrderOverview.init)
            } else {
                try searchEachEvent(typed).filter { isNamed($0) || $0.wasFound(byMoney: typed) }
            }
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

    /// False until every group has completed its upgrade to 0.7.0.
    private var canSearchAllEvents: Bool {
        get throws(CommandError) {
            let groups = groupsThatKnowKey
            for group in groups.count > 1 ? groups.numbers.map({ "&group=\($0)" }) : [""]
            where try !answers("/orders/search?q=-" + group) {
                return false
            }
            return true
        }
    }

    /// Also finds parts of names.
    private func searchEachEvent(_ typed: String) throws(CommandError) -> [OrderOverview] {
        var query = [("limit", "200"), ("listed", "any")]
        do throws(CommandError) {
            _ = try read("/events?limit=1&listed=any")
        } catch {
            // Drop `listed=any` for a seller's key, which may see only the listed events.
            if error.problem == .forbidden { query.removeLast() }
        }
        var matches: [OrderOverview] = []
        for event in try listInAllGroups("/events", query).compactMap({ EventOverview($0).id }) {
            matches += try list(path("/events", event, "/orders"), [("q", typed)])
                .map(OrderOverview.init)
        }
        return matches
    }
}
