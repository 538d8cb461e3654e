import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// Everything that a notice's letter depends on, as it is now.
struct Facts {
    /// The notice's orders, and all orders that exchanges and reissues link them to, by their ids.
    var orders: [String: Booking] = [:]
    /// False if one of those orders can't be read.
    var isComplete = true
    var wish: (document: JSONValue, show: Show)?
    var offerEnd: LocalTime?
    /// What the orders' holders last read, by the orders' ids.
    var knownStarts: [String: (start: KnownStart, local: LocalTime)] = [:]
    /// The ids of ended orders whose address has other tickets for their show.
    var withOtherTickets: Set<String> = []
    /// The other dates of a subscription that are reserved for the same address.
    var otherDates: [Booking] = []
    /// Whether a till has yet to reserve the subscription's later dates.
    var awaitsDates = false
    /// Whether another user has bought the order, so the card that paid isn't its holder's.
    var isHandedOver = false
    /// The notices about these orders that are still to be sent.
    var unsent: [Notice] = []

    subscript(id: String?) -> Booking? { id.flatMap { orders[$0] } }

    /// Where letters about somebody's money go.
    struct Payee {
        let holder: Holder
        let order: Booking
        /// Whether somebody else has the order now, so its tickets and its link are secret.
        var isFormer = false
    }

    /// The creditor that the nodes name. Older nodes name none, and the holder stands in.
    func payee(of refund: Refund, in order: Booking) -> Payee {
        if let holder = refund.formerHolder {
            return Payee(holder: holder, order: order, isFormer: true)
        }
        // An exchange that changes only the address corrects it, so a stranger may read the old.
        guard let next = successor(of: order, at: refund.at), let address = next.holder.address,
            order.holder.isSame(as: next.holder), !order.holder.has(address)
        else { return holder(of: order) }
        return holder(of: next)
    }

    /// The order's holder, with the latest address of the orders that they have got in its place.
    func holder(of order: Booking) -> Payee {
        var (last, reachable) = (order, order)
        while last.document["reason"]?.text == "exchanged", let next = self[last.nextID],
            order.holder.isSame(as: next.holder), last.holder.isSame(as: next.holder)
        {
            last = next
            if next.holder.address != nil { reachable = next }
        }
        return Payee(holder: reachable.holder, order: reachable)
    }

    /// When the order took the former order's seats. Nil while a move between shows is under way.
    func timeOfExchange(_ order: Booking, from former: Booking) -> WallTime? {
        guard former.show.id != order.show.id else { return order.document.time("confirmed_at") }
        return former.removals.first { $0["moved_to"]?.text == order.id }?.time("at")
    }

    /// The order that took seats of this one at that time.
    func successor(of order: Booking, at time: WallTime?) -> Booking? {
        sorted.first { $0.formerID == order.id && timeOfExchange($0, from: order) == time }
    }

    /// The order that the notice's refunds are for. A change doesn't name an order of another event
    /// once that is archived.
    func order(withRefundsOf notice: Notice, likely first: Booking) -> Booking {
        ([first] + sorted).first { $0.refunds.contains { $0.id == notice.refund } } ?? first
    }

    private var sorted: [Booking] { orders.values.sorted { $0.id < $1.id } }
}
