import CommandSupport
import HTTPConnections
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// Reads from the cluster what the mail daemon needs to write a letter: the order, the orders that
/// exchanges link it to, and their shows. The result is the `Facts` for one job (a letter that is
/// due).
final class FactsReader {
    /// The document at a path. Nil if the cluster has forgotten it.
    private let read: (String) throws -> JSONValue?
    private let sender: MailSender
    private let languages: Languages
    /// A cache of venues by their ids, because a stadium's document has megabytes.
    private var venues: [String: APIVenue] = [:]
    /// A cache of the shop's name, contact and colour, by event.
    private var shops: [String: APIShop] = [:]
    private var shows: [String: Show] = [:]

    private static let linkedOrdersMax = 200

    init(
        _ sender: MailSender, _ languages: Languages,
        read: @escaping (String) throws -> JSONValue?
    ) {
        self.read = read
        self.sender = sender
        self.languages = languages
    }

    /// Empties the caches, so that venues and shops are read once in each pass of the daemon's
    /// loop.
    func beginIteration() { (venues, shops) = ([:], [:]) }

    /// - Parameter unsent: the jobs about an order that are still to be sent.
    func facts(for job: MailJob, starts: [String: KnownStart], unsent: (String) -> [MailJob])
        throws -> Facts
    {
        var facts = Facts()
        shows = [:]
        if job.kind == .offer {
            guard let show = try show(job.event), let id = job.subject,
                let wish = try read("/events/\(show.id)/wishes/\(id)").map(APIWish.init)
            else { return facts }
            facts.wish = (wish, show)
            facts.offerEnd = wish.expiresAt.map { LocalTime($0, in: show.zone) }
            return facts
        }
        // Read the job's orders, and follow their exchanges to all linked orders.
        var unread = [job.subject, job.otherOrder][...]
        while let next = unread.popFirst() {
            guard let id = next, facts[id] == nil else { continue }
            guard facts.orders.count < Self.linkedOrdersMax,
                let order = try booking(read("/orders/\(id)?expand=history").map(APIOrder.init))
            else {
                facts.isComplete = false
                continue
            }
            facts.orders[id] = order
            if let address = order.holder.address,
                let start = starts[KnownStart.key(of: order, for: address)]
            {
                facts.knownStarts[id] = (start, LocalTime(start.time, in: start.zone))
            }
            facts.unsent += unsent(id)
            unread += [order.formerID, order.nextID] + order.removals.map(\.movedTo)
        }
        guard let order = facts[job.subject] else { return facts }
        if job.kind == .payer, let holdID = order.document.hold {
            // The hold keeps the user who bought the order, so it shows whether the order changed
            // hands.
            let hold = try read("/reservations/\(holdID)").map(APIHold.init)
            facts.isHandedOver = hold.map { $0.holder.user != order.holder.user } ?? false
        }
        if [.payLater, .release, .lostPayLater].contains(job.kind) {
            try addOtherDates(of: order, to: &facts)
        }
        // If an order has ended, check whether its address has other tickets for the same show.
        let ended = job.kind == .tickets ? facts[order.formerID] : order
        if job.isAboutLostSeats, let ended, !ended.isValid, !ended.show.isCancelled,
            try !orders(at: ended.show.id, .confirmed, of: ended.holder).isEmpty
        {
            facts.withOtherTickets = [ended.id]
        }
        return facts
    }

    /// Turns a job about a whole show into one job for each order that it concerns, and passes
    /// these to `take` in batches.
    func expandToOrders(_ job: MailJob, _ take: ([MailJob]) throws -> Void) throws {
        for status in job.affectedStatuses {
            try readOrders(of: job.event, query: "status=\(status.rawValue)") {
                try take($0.compactMap(job.addressed))
            }
        }
    }

    private func show(_ id: String) throws -> Show? {
        if let show = shows[id] { return show }
        guard let event = try read("/events/\(id)").flatMap(APIEvent.init) else { return nil }
        if venues[event.venue] == nil {
            venues[event.venue] = try read("/venues/\(event.venue)").map(APIVenue.init)
        }
        if shops[id] == nil { shops[id] = try read("/shop?event_id=\(id)").map(APIShop.init) }
        shows[id] = venues[event.venue].flatMap { venue in
            Show(event, venue, Seller(shops[id], sender, venue, languages))
        }
        return shows[id]
    }

    private func booking(_ order: APIOrder?) throws -> Booking? {
        guard let order, let event = order.event else { return nil }
        return try show(event).map { Booking(order, $0) }
    }

    /// Adds the subscription's other dates that are reserved for the same address. A till reserves
    /// the dates in turn, so a later date that is only `held` is about to be reserved.
    private func addOtherDates(of order: Booking, to facts: inout Facts) throws {
        var isAfterOwnDate = false
        for id in order.subscription {
            if id.text == order.document.hold {
                isAfterOwnDate = true
            } else if let hold = try read("/reservations/\(id.text)").map(APIHold.init) {
                if isAfterOwnDate, hold.status == .held { facts.awaitsDates = true }
                guard let event = hold.event else { continue }
                let pending = try orders(at: event, .pending, of: order.holder)
                guard let date = try booking(pending.first { $0.hold == id.text }),
                    date.isReserved, date.subscription == order.subscription,
                    date.show.currency.code == order.show.currency.code
                else { continue }
                facts.otherDates.append(date)
            }
        }
    }

    /// The orders with the holder's address.
    private func orders(at event: String, _ status: APIOrderStatus, of holder: Holder) throws
        -> [APIOrder]
    {
        guard let address = holder.address else { return [] }
        var found: [APIOrder] = []
        try readOrders(
            of: event, query: "status=\(status.rawValue)&q=\(percentEncoded(address.text))"
        ) {
            found += $0.filter { $0.holder.has(address) }
        }
        return found
    }

    private func readOrders(of event: String, query: String, _ take: ([APIOrder]) throws -> Void)
        throws
    {
        let orders = "/events/\(event)/orders?\(query)"
        var path: String? = orders
        while let next = path, let page = try read(next).map(APIOrderPage.init) {
            try take(page.orders)
            path = page.nextCursor.map { "\(orders)&cursor=\(percentEncoded($0))" }
        }
    }
}
