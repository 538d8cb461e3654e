import CommandSupport
import HTTPProtocol
import Inventory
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
        let method: PaymentMethod?
        /// The name of the API key that took the money.
        let seller: String?
        var refunds: [PaymentRefund] = []
    }

    struct PaymentRefund {
        let id, reference: String
        let amount: Int64
        /// Nil until the buyer has the money.
        let settledAt: RecordedTime?
        let hasFailed: Bool
        /// The money that has gone out, which is less than `amount` if a dispute has covered some.
        let paid: Int64
        /// The reference of the payout that has settled it.
        let paidAs: String?
        /// Whether the refund was paid by another method than the payment, such as in cash for a
        /// card payment.
        var hasOtherMethod = false
    }

    /// An entry in an event's log.
    struct LogEntry {
        /// What an entry has done to the event's `cancel_at`.
        enum Cancellation {
            case scheduled(RecordedTime)
            case takenBack
        }

        let at: RecordedTime
        /// The API key that has made the change.
        let keyName, organization: String?
        let isCreation: Bool
        /// The names of the event's fields that this entry has set.
        let changedFields: Set<String>
        /// Nil if the entry hasn't set the status.
        let status: APIEventStatus?
        let cancellation: Cancellation?
        let edit: Change.EventEdit?

        init(_ entry: JSONValue) {
            let (type, changes) = (entry.changeType, entry["changes"] ?? .null)
            let fields = type == .eventCreated || type == .eventChanged ? changes : .null
            at = RecordedTime(entry["at"]?.text)
            (keyName, organization) = (entry["key_name"]?.text, entry["organization"]?.text)
            isCreation = type == .eventCreated
            (changedFields, status) = (Set(fields.members.map(\.key)), fields.eventStatus)
            cancellation = fields["cancel_at"].map { time in
                time.text.map { .scheduled(RecordedTime($0)) } ?? .takenBack
            }
            edit = Change.EventEdit(type, changes)
        }
    }

    /// A row of `GET /events/{id}/payments`.
    private struct LedgerRow {
        enum Kind {
            case payment(Payment)
            case refund(PaymentRefund, ofPayment: String?)
        }

        let kind: Kind
        /// How the row's money last moved.
        let method: PaymentMethod?

        init(_ row: JSONValue) {
            let movements = row.list("movements")
            method = movements.last?["method"]?.text.map(PaymentMethod.init)
            let (paymentID, reference) = (row["payment_id"]?.text, row["reference"]?.text)
            let amount = row.money("amount") ?? 0
            if let id = row["refund_id"]?.text {
                let status = row.decode("status", as: Refund.Status.self)
                let isPaidOut = movements.last?.decode("type", as: Movement.Kind.self) == .payout
                let refund = PaymentRefund(
                    id: id, reference: reference ?? "", amount: amount,
                    settledAt: status == .succeeded ? RecordedTime(row["settled_at"]?.text) : nil,
                    hasFailed: status == .failed,
                    paid: 0 &- movements.sum { $0["amount"]?.integer ?? 0 },
                    paidAs: isPaidOut ? movements.last?["reference"]?.text ?? "" : nil)
                kind = .refund(refund, ofPayment: paymentID)
            } else {
                let payment = Payment(
                    id: paymentID ?? "", order: row["order_id"]?.text ?? "",
                    buyer: row["user_id"]?.text ?? "", reference: reference, amount: amount,
                    isExternal: row.isExternal,
                    hasFailed: [.declined, .cancelled].contains(row.paymentStatus),
                    disputes: row.list("disputes").compactMap(Dispute.init), method: method,
                    seller: movements.first?["seller"]?.text)
                kind = .payment(payment)
            }
        }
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
            sales[id] = (
                try orders.map(OrderState.init), Self.payments(in: rows.map(LedgerRow.init))
            )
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
    private static func payments(in rows: [LedgerRow]) -> [Payment] {
        var found: [(payment: Payment, method: PaymentMethod?)] = []
        for row in rows {
            switch row.kind {
            case .payment(let payment): found.append((payment, row.method))
            case .refund(var refund, let id):
                guard let index = found.lastIndex(where: { $0.payment.id == id }) else { continue }
                refund.hasOtherMethod = found[index].method != row.method
                found[index].payment.refunds.append(refund)
            }
        }
        return found.map(\.payment)
    }

    /// The ids of the wishes (places on the waiting list) that have no offer yet.
    func waitingWishes(of event: String) throws -> Set<String> {
        let open = try client.listIfKnown(path("/events", event, "/wishes/open")) ?? []
        return Set(open.map(WishOverview.init).filter { $0.state == .waiting }.compactMap(\.id))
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
        try client.list(path("/events", event, "/log")).map(LogEntry.init)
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
    private struct Page {
        let changes: [Change]
        /// Whether the page has no changes, not even of types that this version doesn't know.
        let isEmpty: Bool
        let nextCursor: String?

        init(_ page: JSONValue?) throws {
            let documents = page?.list("data") ?? []
            changes = try documents.compactMap { try Change($0) }
            (isEmpty, nextCursor) = (documents.isEmpty, page?["next"]?.text)
        }
    }

    /// The answer to `rewind=restore`.
    private struct RestorePoint {
        let position: Stamp.Position

        /// Nil if the group was never restored.
        init?(_ page: JSONValue?) {
            guard let cursor = page?["next"]?.text else { return nil }
            position = Stamp(at: .unknown, cursor: cursor).position
        }
    }

    private let client: OrganizerClient
    /// For each group (cluster): the path of its feed, the cursor up to which it was read, and the
    /// position that it was restored to. An empty cursor asks for the start of the feed.
    private var groups: [(path: String, next: String, restored: Stamp.Position?)] = []
    private var oldest: Stamp?
    /// The last change of each order and event that the restore has kept.
    private var kept: [String: Stamp] = [:]
    /// The time of the last change that the restore has kept. Unknown if the feed has none.
    private(set) var restoredAt = RecordedTime.unknown
    /// The orders and refunds that have had a change since the restore.
    private(set) var recent: Set<String> = []
    /// When an order was last edited between the restore and the start of this command.
    private(set) var edits: [String: RecordedTime] = [:]
    /// The events that the restore itself has paused. Their change is in the last restored entry.
    private(set) var changedByRestore: Set<String> = []
    /// When each venue was last changed since the restore.
    private(set) var venueEdits: [String: RecordedTime] = [:]

    init(_ client: OrganizerClient) throws {
        self.client = client
        let reached = client.groupsThatKnowKey
        for group in reached.numbers {
            let feed = "/changes?limit=1000" + (reached.count > 1 ? "&group=\(group)" : "")
            let restored = RestorePoint(try client.readIfKnown("\(feed)&rewind=restore"))
            groups.append((feed, "", restored?.position))
        }
        try follow(recordsEdits: true)
    }

    /// Reads the changes that are new since the last call.
    /// - Parameter recordsEdits: true only for the first call, so that `edits` leaves out what the
    ///   repair itself does.
    mutating func follow(recordsEdits: Bool = false) throws {
        for (index, group) in groups.enumerated() {
            while true {
                let after = "\(group.path)&after=\(percentEncoded(groups[index].next))"
                let page = try Page(client.read(after).document)
                for change in page.changes {
                    // Whether the change was made after the restore. Nil if the group wasn't
                    // restored.
                    let isNew = group.restored.map { $0 < change.stamp.position }
                    record(change, isNew: isNew ?? false, recordsEdits)
                    guard change.type == .eventChanged, case .event(let event, _) = change.subject
                    else { continue }
                    if change.changesVenue {
                        if isNew == true { venueEdits[event.venue] = change.stamp.at }
                    } else if change.stamp.position.logIndex == group.restored?.logIndex {
                        // The change is in the last restored log entry, so the restore itself made
                        // it.
                        changedByRestore.insert(event.id)
                    }
                }
                let next = page.nextCursor ?? groups[index].next
                if next == groups[index].next || page.isEmpty { break }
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
        guard stamp.at != .unknown, let lastKept = kept[id] ?? oldest else { return true }
        return lastKept < stamp
    }

    /// Whether this is the last change that the restored order has had.
    func ends(with stamp: Stamp, of id: String) -> Bool { kept[id] == stamp }
}
