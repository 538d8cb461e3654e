import CommandSupport
import HTTPProtocol
import Primitives

/// The restored cluster's events, orders and payments, as its API shows them now. `holdfast order
/// compare` compares them with the shop's records to find what the restore has lost.
struct ClusterBooks {
    struct Payment {
        let id, order, buyer: String
        let reference: String?
        let amount: Int64
        /// Whether a seller took the money.
        let isExternal: Bool
        let hasFailed: Bool
        let disputes: [Dispute]
        var refunds: [PaymentRefund] = []
    }

    struct PaymentRefund {
        let id, reference: String
        let amount: Int64
        /// Nil until the buyer has the money.
        let settledAt: String?
        /// Whether the refund was paid by another method than the payment, such as in cash for a
        /// card payment.
        let hasOtherMethod: Bool
    }

    /// An entry in an event's log.
    struct LogEntry {
        let at: String
        let keyName, organization: String?
        let isCreation: Bool
        /// The fields of the event that this entry has set.
        let fields: JSONValue
        let edit: Change.EventEdit?

        var status: APIEventStatus? { fields.eventStatus }
    }

    private let client: OrganizerClient
    private var sales: [String: (orders: [OrderState], payments: [Payment])] = [:]
    private(set) var events: [String: EventState] = [:]
    private(set) var logs: [String: [LogEntry]] = [:]
    private(set) var orders: [String: OrderState] = [:]
    /// The order that has a seat, by event and seat.
    private(set) var owners: [[String]: String] = [:]
    /// The payments by their ids, and also by their references. If a buyer has paid for several
    /// orders at once (a basket), those payments share one reference.
    private(set) var payments: [String: [Payment]] = [:]
    private(set) var paymentsByOrder: [String: [Payment]] = [:]
    /// The events that were created in place of lost ones, by the lost events' ids.
    private(set) var replacements: [String: String] = [:]

    /// Reads all events that the cluster lists, and those that the shop's records name.
    /// - Parameter named: further events that the user has named. A missing one is an error.
    init(_ client: OrganizerClient, named: [String], _ shop: ShopRecords) throws {
        self.client = client
        for event in named { _ = try client.read(path("/events", event)) }
        let listed = try client.listInAllGroups("/events", [("limit", "200"), ("listed", "any")])
        try reload(shop.eventIDs.union(named).union(listed.map { EventState($0).id }))
        for (id, lost) in shop.events where events[id] == nil {
            replacements[id] = try replacement(of: lost.state, in: shop.organization(of: id))
        }
    }

    mutating func reload(_ ids: Set<String>) throws {
        for id in ids.sorted() {
            guard let rows = try client.listIfKnown(path("/events", id, "/payments")) else {
                continue
            }
            let orders = try client.list(path("/events", id, "/orders"))
            sales[id] = (try orders.map(OrderState.init), Self.payments(in: rows))
            events[id] = EventState(try client.read(path("/events", id)).document ?? .null)
            logs[id] = try log(of: id)
        }
        (orders, owners, payments, paymentsByOrder) = ([:], [:], [:], [:])
        for (event, sale) in sales.sorted(by: { $0.key < $1.key }) {
            for order in sale.orders {
                orders[order.id] = order
                // A pending exchange may list a seat that the old order still has.
                for seat in order.seats where order.isBooked || owners[[event, seat]] == nil {
                    owners[[event, seat]] = order.id
                }
            }
            for payment in sale.payments {
                paymentsByOrder[payment.order, default: []].append(payment)
                for name in [payment.id, payment.reference].compactMap(\.self) {
                    payments[name, default: []].append(payment)
                }
            }
        }
    }

    /// - Parameter rows: each refund comes after its payment.
    private static func payments(in rows: [JSONValue]) -> [Payment] {
        var payments: [Payment] = []
        var methods: [String?] = []
        for row in rows {
            let method = row.list("movements").last?["method"]?.text
            let amount = row.money("amount") ?? 0
            if let id = row["refund_id"]?.text {
                let index = payments.lastIndex { $0.id == row["payment_id"]?.text }
                let isSettled = row.decode("status", as: Refund.Status.self) == .succeeded
                let refund = PaymentRefund(
                    id: id, reference: row["reference"]?.text ?? "", amount: amount,
                    settledAt: isSettled ? row["settled_at"]?.text ?? "" : nil,
                    hasOtherMethod: index.map { methods[$0] != method } ?? false)
                if let index { payments[index].refunds.append(refund) }
                continue
            }
            methods.append(method)
            payments.append(
                Payment(
                    id: row["payment_id"]?.text ?? "", order: row["order_id"]?.text ?? "",
                    buyer: row["user_id"]?.text ?? "", reference: row["reference"]?.text,
                    amount: amount, isExternal: row.isExternal,
                    hasFailed: [.declined, .cancelled].contains(row.paymentStatus),
                    disputes: row.list("disputes").compactMap(Dispute.init)))
        }
        return payments
    }

    func waitingWishes(of event: String) throws -> Set<String> {
        let open = try client.listIfKnown(path("/events", event, "/wishes/open")) ?? []
        return Set(
            open.filter { $0.wishState == .waiting }.compactMap { $0["wish_id"]?.text })
    }

    /// Oldest first. An order that has replaced another comes after it, whatever their times are.
    var ordersByAge: [OrderState] {
        func exchangeCount(_ order: OrderState) -> Int {
            Array(sequence(first: order) { $0.exchange.flatMap { orders[$0.order] } }).count
        }
        return orders.values.map { (exchangeCount($0), $0) }
            .sorted { ($0.0, $0.1.createdAt, $0.1.id) < ($1.0, $1.1.createdAt, $1.1.id) }.map(\.1)
    }

    /// Nil if the cluster has lost the payment, or if it has failed there.
    func payment(_ id: String) -> Payment? { payments[id]?.first { !$0.hasFailed } }

    /// Finds the event that somebody has created in place of a lost one. It has the same name and
    /// start, and the same venue unless that was lost too. Nil unless exactly one event fits.
    /// - Parameter organization: the lost event's organization, if it is known. The replacement
    ///   must belong to it, because an organization's keys see no other events.
    private func replacement(of lost: EventState, in organization: String?) throws -> String? {
        var alike = events.values.filter {
            $0.name == lost.name && $0.startsAt == lost.startsAt
                && (organization == nil || logs[$0.id]?.first?.organization == organization)
        }
        // If the lost event's venue still exists, an event at another venue isn't its replacement.
        if alike.contains(where: { $0.venue != lost.venue }),
            try client.readIfKnown(path("/venues", lost.venue)) != nil
        {
            alike.removeAll { $0.venue != lost.venue }
        }
        return alike.count == 1 ? alike[0].id : nil
    }

    func log(of event: String) throws -> [LogEntry] {
        try client.list(path("/events", event, "/log")).map { entry in
            let type = entry.changeType
            let changes = entry["changes"] ?? .null
            return LogEntry(
                at: entry["at"]?.text ?? "", keyName: entry["key_name"]?.text,
                organization: entry["organization"]?.text, isCreation: type == .eventCreated,
                fields: type == .eventCreated || type == .eventChanged ? changes : .null,
                edit: Change.EventEdit(type, changes))
        }
    }
}

extension ShopRecords {
    func orders(of event: String) -> [Order] {
        orders.values.filter { $0.snapshots[0].order.event == event }
    }

    /// An event doesn't show its organization, but an organization's keys sell only its events.
    func organization(of event: String) -> String? {
        orders(of: event).compactMap { $0.seller?.organization }.min()
    }
}

/// The restored cluster's own `GET /changes`. It shows which of the shop's changes the restore has
/// lost. It also shows what has happened since the restore, because tills work even while a sale is
/// paused.
struct ClusterFeed {
    private let client: OrganizerClient
    /// For each group (cluster): the path of its feed, the cursor up to which it was read, and the
    /// log position that it was restored to.
    private var groups: [(path: String, next: String, restored: [UInt64]?)] = []
    private var oldest: Stamp?
    /// The last change of each order and event that the restore has kept.
    private var kept: [String: Stamp] = [:]
    /// The time of the last change that the restore has kept. Empty if the feed has no such change.
    private(set) var restoredAt = ""
    /// The orders and refunds that have had a change since the restore.
    private(set) var recent: Set<String> = []
    /// When an order was last edited between the restore and the start of this command.
    private(set) var edits: [String: String] = [:]
    /// The events that the restore itself has paused. Their change is in the last restored entry.
    private(set) var changedByRestore: Set<String> = []
    /// When each venue was last changed since the restore.
    private(set) var venueEdits: [String: String] = [:]

    init(_ client: OrganizerClient) throws {
        self.client = client
        let reached = client.groupsThatKnowKey
        for group in reached.numbers {
            let feed = "/changes?limit=1000" + (reached.count > 1 ? "&group=\(group)" : "")
            let cursor = try client.readIfKnown("\(feed)&rewind=restore")?["next"]?.text
            groups.append((feed, "", cursor.map { Stamp(at: nil, cursor: $0).position }))
        }
        try follow(recordsEdits: true)
    }

    mutating func follow(recordsEdits: Bool = false) throws {
        for (index, group) in groups.enumerated() {
            while true {
                let after = "\(group.path)&after=\(percentEncoded(groups[index].next))"
                let page = try client.read(after).document ?? .null
                for document in page.list("data") {
                    guard let change = try Change(document) else { continue }
                    // Whether the change was made after the restore. Nil if the group wasn't
                    // restored.
                    let isNew = group.restored?.lexicographicallyPrecedes(change.stamp.position)
                    record(change, isNew: isNew ?? false, recordsEdits)
                    guard change.type == .eventChanged, case .event(let event, _) = change.subject
                    else { continue }
                    if change.changesVenue {
                        if isNew == true { venueEdits[event.venue] = change.stamp.at }
                    } else if change.stamp.position.first == group.restored?.first {
                        // The change is in the last restored log entry, so the restore itself made
                        // it.
                        changedByRestore.insert(event.id)
                    }
                }
                let next = page["next"]?.text ?? groups[index].next
                if next == groups[index].next || page.list("data").isEmpty { break }
                groups[index].next = next
            }
        }
    }

    private mutating func record(_ change: Change, isNew: Bool, _ recordsEdits: Bool) {
        oldest = min(oldest ?? change.stamp, change.stamp)
        var id = change.ownerID ?? ""
        if case .order(let order) = change.subject { id = order.id }
        if case .refund(let refund, let order) = change.subject {
            id = refund.id
            if !isNew { kept[order.id] = change.stamp }
        }
        if !isNew {
            kept[id] = change.stamp
            restoredAt = max(restoredAt, change.stamp.at)
            return
        }
        recent.insert(id)
        if recordsEdits, [.orderReserved, .orderChanged].contains(change.type),
            change.movedTo == nil
        {
            edits[id] = change.stamp.at
        }
    }

    /// Whether the restore has lost the change with this stamp, which means that the restored order
    /// or event is older. Webhooks come late, so the cluster may be newer than the shop's last
    /// record. That change must then not be repeated.
    func hasLost(_ stamp: Stamp, of id: String) -> Bool {
        // Without a time, or without a kept change to compare with, the change counts as lost.
        guard !stamp.at.isEmpty, let lastKept = kept[id] ?? oldest else { return true }
        return lastKept < stamp
    }

    /// Whether this is the last change that the restored order has had.
    func ends(with stamp: Stamp, of id: String) -> Bool { kept[id] == stamp }
}
