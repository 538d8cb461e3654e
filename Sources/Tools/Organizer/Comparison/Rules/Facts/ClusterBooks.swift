import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// The restored cluster's events, orders and payments, as its API has shown them. `holdfast order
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
        /// The API key that took the money.
        let seller: Seller?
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
        let edit: Change.Edit?

        init(_ entry: JSONValue) {
            let (type, changes) = (entry.changeType, entry["changes"] ?? .null)
            let fields = type == .eventCreated || type == .eventChanged ? changes : .null
            at = RecordedTime(entry["at"]?.text)
            keyName = entry["key_name"]?.text
            organization = entry["organization"]?.text
            isCreation = type == .eventCreated
            changedFields = Set(fields.members.map(\.key))
            status = fields.eventStatus
            cancellation = fields["cancel_at"].map { time in
                time.text.map { .scheduled(RecordedTime($0)) } ?? .takenBack
            }
            edit = Change.Edit(type, changes)
        }
    }

    /// A row of `GET /events/{id}/payments`.
    struct LedgerRow {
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
                    seller: movements.first.flatMap(Seller.init(namedIn:)))
                kind = .payment(payment)
            }
        }
    }

    /// What the API shows of one event.
    struct Sale {
        let event: EventState
        let log: [LogEntry]
        let orders: [OrderState]
        /// Each refund comes after its payment.
        let ledger: [LedgerRow]
        /// The ids of the wishes (places on the waiting list) that have no offer yet. Empty unless
        /// the shop's records have offers for the event.
        var waitingWishes: Set<String> = []
        /// If so, its orders can still be cancelled and refunded, but nothing can be sold.
        var isArchived = false
    }

    var lock = RepairLock()
    var feed = ClusterFeed()
    /// Why a request about an event has failed, by event. The repair leaves these events alone.
    var errors: [String: String] = [:]
    private(set) var sales: [String: Sale] = [:]
    private(set) var events: [String: EventState] = [:]
    private(set) var orders: [String: OrderState] = [:]
    /// Oldest first. An order that has replaced another comes after it, whatever their times are.
    private(set) var ordersByAge: [OrderState] = []
    /// The order that has a seat, by event and seat.
    private(set) var owners: [[String]: String] = [:]
    /// The payments by their ids, and also by their references. If a buyer has paid for several
    /// orders at once (a basket), those payments share one reference.
    private(set) var payments: [String: [Payment]] = [:]
    private(set) var paymentsByOrder: [String: [Payment]] = [:]
    /// The events that were created in place of lost ones, by the lost events' ids.
    private(set) var replacements: [String: String] = [:]

    /// Replaces what is known about these events.
    mutating func update(_ newer: [Sale]) {
        for sale in newer { sales[sale.event.id] = sale }
        events = sales.mapValues(\.event)
        orders = [:]
        owners = [:]
        payments = [:]
        paymentsByOrder = [:]
        for (event, sale) in sales.sorted(by: { $0.key < $1.key }) {
            for order in sale.orders {
                orders[order.id] = order
                // A pending exchange may list a seat that the old order still has.
                for seat in order.seats where order.isBooked || owners[[event, seat]] == nil {
                    owners[[event, seat]] = order.id
                }
            }
            for payment in Self.payments(in: sale.ledger) {
                paymentsByOrder[payment.order, default: []].append(payment)
                for name in [payment.id, payment.reference].compactMap(\.self) {
                    payments[name, default: []].append(payment)
                }
            }
        }
        ordersByAge = sortedByAge()
    }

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

    private func sortedByAge() -> [OrderState] {
        func exchangeCount(_ order: OrderState) -> Int {
            Array(sequence(first: order) { $0.exchange.flatMap { orders[$0.order] } }).count
        }
        return orders.values.map { (exchangeCount($0), $0) }
            .sorted { ($0.0, $0.1.createdAt, $0.1.id) < ($1.0, $1.1.createdAt, $1.1.id) }.map(\.1)
    }

    /// Nil if the cluster has lost the payment, or if it has failed there.
    func payment(_ id: String) -> Payment? { payments[id]?.first { !$0.hasFailed } }

    func owner(of seat: String, in event: String) -> OrderState? {
        owners[[event, seat]].flatMap { orders[$0] }
    }

    func isArchived(_ event: String) -> Bool { sales[event]?.isArchived == true }

    /// Whether nothing can be sold at the event any more.
    func isClosed(_ event: String) -> Bool {
        [.ended, .cancelled].contains(events[event]?.status) || isArchived(event)
    }

    func log(of event: String) -> [LogEntry] { sales[event]?.log ?? [] }

    /// Looks for the event that somebody has created in place of a lost one. It has the same name
    /// and start, and the same venue unless that was lost too. Exactly one event must fit.
    /// - Parameter organization: the lost event's organization, if it is known. The replacement
    ///   must belong to it, because an organization's keys see no other events.
    mutating func findReplacement(of lost: EventState, in organization: String?, hasVenue: Bool) {
        let alike = events.values.filter {
            $0.name == lost.name && $0.startsAt == lost.startsAt
                && ($0.venue == lost.venue || !hasVenue)
                && (organization == nil || log(of: $0.id).first?.organization == organization)
        }
        if alike.count == 1 { replacements[lost.id] = alike[0].id }
    }
}
