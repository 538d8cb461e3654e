import CommandSupport
import HTTPProtocol

/// Reads a restored cluster through its API, and fills in the `ClusterBooks` that the rules get.
/// After the first reading, it reads only the events that it is asked for, and the new changes.
struct BookReader {
    /// How far the feed of one group (cluster) was read.
    private struct Cursor {
        let path: String
        /// The position that the group was restored to. Nil if it was never restored.
        let restored: Stamp.Position?
        /// Empty at the start of the feed.
        var next = ""
    }

    private let client: OrganizerClient
    private let shop: ShopRecords
    private let named: [String]
    private var cursors: [Cursor] = []
    private(set) var books = ClusterBooks()

    /// - Parameter named: further events that the user has named. A missing one is an error.
    /// - Parameter charged: the events that the export's charges name.
    init(_ client: OrganizerClient, named: [String], _ shop: ShopRecords, charged: Set<String>)
        throws
    {
        self.client = client
        self.shop = shop
        self.named = named + charged
        try readLock()
        for event in named { _ = try client.read(path("/events", event)) }
    }

    /// Reads all events that the cluster lists, and those that the shop's records name, unless it
    /// has done so before.
    mutating func readAll() throws {
        guard cursors.isEmpty else { return }
        let listed = try client.listInAllGroups("/events", [("limit", "200"), ("listed", "any")])
        try readSales(of: shop.eventIDs.union(named).union(listed.map { EventState($0).id }))
        for (id, lost) in shop.events where books.events[id] == nil && books.errors[id] == nil {
            let hasVenue = try client.readIfKnown(path("/venues", lost.state.venue)) != nil
            books.findReplacement(of: lost.state, in: shop.organization(of: id), hasVenue: hasVenue)
        }
        let groups = client.groupsThatKnowKey
        for group in groups.numbers {
            let feed = "/changes?limit=1000" + (groups.count > 1 ? "&group=\(group)" : "")
            let rewound = try client.readIfKnown("\(feed)&rewind=restore")?["next"]?.text
            let restored = rewound.map { Stamp(at: .unknown, cursor: $0).position }
            cursors.append(Cursor(path: feed, restored: restored))
        }
        try followFeed(precedesRepair: true)
    }

    /// Reads the events of the shop's records again, and these.
    mutating func reload(adding events: [String]) throws {
        try readSales(of: shop.eventIDs.union(events).union(books.replacements.values))
        try followFeed(precedesRepair: false)
    }

    mutating func readLock() throws {
        let groups = client.groupsThatKnowKey
        var keys: [JSONValue] = []
        do throws(CommandError) {
            for group in groups.numbers {
                keys += try client.list("/keys", groups.count > 1 ? [("group", "\(group)")] : [])
            }
            books.lock = RepairLock(keys)
        } catch {
            // This key may not list keys, so the cluster counts as unlocked.
            guard error.problem == .forbidden else { throw error }
        }
    }

    /// Records that a request about this event has failed, so that the repair can go on with the
    /// others. Throws the error instead if the cluster as a whole doesn't answer.
    mutating func record(_ error: any Error, of event: String) throws {
        guard client.isReachable else { throw error }
        if (error as? CommandError)?.problem == .eventArchived, var sale = books.sales[event] {
            // A cluster without the repair's lock may archive an event at any time.
            sale.isArchived = true
            books.update([sale])
        } else {
            books.errors[event] = "\(error)"
        }
    }

    private mutating func readSales(of events: Set<String>) throws {
        var sales: [ClusterBooks.Sale] = []
        for id in events.sorted() where books.errors[id] == nil {
            do {
                if let sale = try readSale(of: id) { sales.append(sale) }
            } catch {
                try record(error, of: id)
            }
        }
        books.update(sales)
    }

    /// Nil if the cluster doesn't have the event.
    private func readSale(of id: String) throws -> ClusterBooks.Sale? {
        guard let rows = try client.listIfKnown(path("/events", id, "/payments")) else {
            return nil
        }
        let orders = try client.list(path("/events", id, "/orders")).map(OrderState.init)
        var sale = ClusterBooks.Sale(
            event: EventState(try client.read(path("/events", id)).document ?? .null),
            log: try client.list(path("/events", id, "/log")).map(ClusterBooks.LogEntry.init),
            orders: orders, ledger: rows.map(ClusterBooks.LedgerRow.init))
        do throws(CommandError) {
            // An event's document doesn't show that it is archived, but its seat map is gone.
            _ = try client.read(path("/events", id, "/seatmap?include=availability"))
        } catch {
            sale.isArchived = error.problem == .eventArchived || books.isArchived(id)
        }
        if shop.offers[id] != nil, sale.event.status.isOnSaleOrPaused, !sale.isArchived {
            let open = try client.listIfKnown(path("/events", id, "/wishes/open")) ?? []
            let waiting = open.map(WishOverview.init).filter { $0.state == .waiting }
            sale.waitingWishes = Set(waiting.compactMap(\.id))
        }
        return sale
    }

    /// Reads the changes that are new since the last call.
    private mutating func followFeed(precedesRepair: Bool) throws {
        for (index, cursor) in cursors.enumerated() {
            while true {
                let after = cursors[index].next
                let page = try client.read("\(cursor.path)&after=\(percentEncoded(after))").document
                let documents = page?.list("data") ?? []
                for change in try documents.compactMap(Change.init) {
                    books.feed.record(
                        change, restored: cursor.restored, precedesRepair: precedesRepair)
                }
                guard let next = page?["next"]?.text, next != after, !documents.isEmpty else {
                    break
                }
                cursors[index].next = next
            }
        }
    }
}

extension OrganizerClient {
    /// Whether the cluster answers a request that isn't about one event.
    var isReachable: Bool { (try? read("/events?limit=1")) != nil }
}
