import CommandSupport
import HTTPConnections
import HTTPProtocol
import Inventory
import Primitives

/// Reads the facts for letters from the cluster. Each is nil if the cluster has forgotten it.
final class Lookup {
    let reader: ChangeReader
    private let sender: Correspondent
    /// By their ids. A stadium's document has megabytes.
    private var venues: [String: Show.Venue] = [:]
    /// By their events' ids.
    private var shops: [String: JSONValue] = [:]

    init(_ reader: ChangeReader, _ sender: Correspondent) {
        (self.reader, self.sender) = (reader, sender)
    }

    /// Venues and shops are read once in a turn.
    func beginTurn() { (venues, shops) = ([:], [:]) }

    func show(_ id: String) throws(CommandFailure) -> Show? {
        guard let event = try reader.document("/events/\(id)"), let place = event["venue_id"]?.text
        else { return nil }
        if venues[place] == nil {
            venues[place] = try reader.document("/venues/\(place)").map(Show.Venue.init)
        }
        if shops[id] == nil { shops[id] = try reader.document("/shop?event_id=\(id)") }
        return venues[place].flatMap { Show(event, $0, Seller(shops[id] ?? .null, sender, $0)) }
    }

    func order(_ id: String?) throws(CommandFailure) -> Booking? {
        guard let id, let document = try reader.document("/orders/\(id)?expand=history"),
            let event = document["event_id"]?.text
        else { return nil }
        return try show(event).map { Booking(document: document, show: $0) }
    }

    /// The order that its holder has in its place now, possibly with a corrected address.
    func latest(_ order: Booking) throws(CommandFailure) -> Booking {
        var (last, reachable) = (order, order)
        while last.document["reason"]?.text == "exchanged",
            let next = try self.order(last.document["moved_to"]?.text),
            next.hasHolder(of: order), next.hasHolder(of: last)
        {
            last = next
            if next.address != nil { reachable = next }
        }
        return reachable
    }

    /// The new order of an exchange at that time, if it has corrected the address.
    func corrected(_ order: Booking, at time: WallTime?) throws(CommandFailure) -> Booking? {
        let move = order.document.list("removals").first { $0.time("at") == time }
        guard let next = try self.order((move ?? order.document)["moved_to"]?.text),
            move != nil || next.document.time("confirmed_at") == time
        else { return nil }
        return next.correctsAddress(of: order) ? next : nil
    }

    /// Whether reissues have brought the order from another holder.
    func isPassedOn(_ order: Booking) throws(CommandFailure) -> Bool {
        var first = order
        while let exchange = first.document["exchange"], exchange["reissued"] != nil {
            guard let former = try self.order(exchange["order_id"]?.text),
                former.hasAddress(of: order) || order.correctsAddress(of: former)
            else { return true }
            first = former
        }
        return false
    }

    /// The order that a refund is for: this one, or one that has taken its seats. A change doesn't
    /// name an order of another event once that is archived.
    func order(with refund: String?, from first: Booking) throws(CommandFailure) -> Booking? {
        if first.refunds.contains(where: { $0.id == refund }) { return first }
        let links = first.document.list("removals") + [first.document]
        for id in Set(links.compactMap { $0["moved_to"]?.text }).sorted() {
            if let next = try order(id), let found = try order(with: refund, from: next) {
                return found
            }
        }
        return nil
    }

    func readOrders(of event: String, query: String, _ take: ([JSONValue]) throws -> Void) throws {
        let orders = "/events/\(event)/orders?\(query)"
        var path: String? = orders
        while let next = path, let page = try reader.document(next) {
            try take(page.list("data"))
            path = page["next_cursor"]?.text.map { "\(orders)&cursor=\(percentEncoded($0))" }
        }
    }

    func hasTickets(_ address: EmailAddress, for show: Show) throws -> Bool {
        guard !show.isCancelled else { return false }
        let key = EmailAddress.key(of: address.text)
        var isFound = false
        let query = "status=confirmed&q=\(percentEncoded(address.text))"
        try readOrders(of: show.id, query: query) { orders in
            let addresses = orders.compactMap { $0["holder"]?["email"]?.text }
            if addresses.map(EmailAddress.key).contains(key) { isFound = true }
        }
        return isFound
    }
}
