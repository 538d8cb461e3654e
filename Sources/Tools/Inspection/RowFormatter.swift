import Inventory
import Primitives
import SeatStore

/// Turns the stored rows of one shard into items, which are the lines that `holdfast history` and
/// `holdfast state diff` print. Rows refer to each other by numbers, and the items show the API's
/// ids instead.
struct RowFormatter {
    private let seats: SeatNames
    let events: [UInt32: EventID]
    private let holds: [UInt64: HoldID]
    private let orders: [UInt64: OrderID]
    private let payments: [UInt64: PaymentID]

    init(_ image: ShardImage, _ seats: SeatNames) {
        self.seats = seats
        events = Dictionary(image.events.map { ($0.number, $0.content.event) }) { $1 }
        holds = Dictionary(image.holds.map { ($0.number, $0.id) }) { $1 }
        orders = Dictionary(image.orders.map { ($0.number, $0.id) }) { $1 }
        payments = Dictionary(image.payments.map { ($0.number, $0.id) }) { $1 }
    }

    func names(_ indices: [SeatIndex], _ event: UInt32) -> [String] {
        events[event].map { seats.names(indices, of: $0) } ?? indices.map { "#\($0.rawValue)" }
    }

    func item(_ row: EventRow) -> Item {
        let content = row.content
        let types = content.ticketTypes.map(\.id).joined(separator: ",")
        return Item("event").with("event_id", content.event.text).with("name", content.name)
            .with("venue_id", content.venue.text).with("owner", content.owner)
            .with("starts_at", content.startsAt).with("on_sale_at", content.onSaleAt)
            .with("currency", content.currency).with("seats", row.seatCount)
            .with("created_at", row.createdAt).with("revision", row.revision.rawValue)
            .with("status", row.terms?.status.text)
            .with("off_sale_at", row.terms?.offSaleAt).with("ends_at", content.endsAt)
            .with("cancel_at", row.scheduledCancellation?.at)
            .with("ticket_types", types.isEmpty ? nil : types)
            .with("listed", row.terms.map { $0.isListed ? "yes" : "no" })
            .with("forgotten", row.isForgotten ? "yes" : nil)
    }

    func item(_ image: SeatImage, of seat: SeatIndex, _ event: UInt32) -> Item {
        Item("seat").with("seat_id", names([seat], event)[0])
            .with("event_id", events[event]?.text).with("status", "\(image.state.name)")
            .with("version", image.version).with("hold_id", holds[image.holdNumber]?.text)
    }

    /// The highest numbers of deleted rows.
    func item(_ retired: RetiredNumbers) -> Item {
        Item("retired numbers").with("event", retired.event).with("hold", retired.hold)
            .with("order", retired.order).with("payment", retired.payment)
            .with("refund", retired.refund)
            .with("feed", retired.feed == .zero ? nil : retired.feed.rawValue)
    }

    func item(_ row: HoldRow) -> Item {
        Item("hold").with("hold_id", row.id.text).with("event_id", events[row.eventNumber]?.text)
            .with("user_id", row.user).with("client_reservation_id", row.key)
            .with("seat_ids", names(row.seats, row.eventNumber))
            .with("status", "\(row.status.name)").with("created_at", row.createdAt)
            .with("expires_at", row.expiresAt).with("ended_at", row.endedAt)
            .with("amount", row.amount)
            .with("order_id", row.orderNumber.flatMap { orders[$0]?.text })
    }

    func item(_ row: OrderRow) -> Item {
        Item("order").with("order_id", row.id.text).with("hold_id", holds[row.holdNumber]?.text)
            .with("event_id", events[row.eventNumber]?.text).with("user_id", row.user)
            .with("seat_ids", names(row.seats, row.eventNumber))
            .with("status", "\(row.status.name)").with("amount", row.amount)
            .with("created_at", row.createdAt).with("confirmed_at", row.confirmedAt)
            .with("cancelled_at", row.cancelledAt)
            .with("cancelled", row.cancelledSeats.isEmpty ? nil : row.cancelledSeats.count)
            .with("holder", row.terms?.holder)
            .with("paid_by_others", row.terms?.credits.reduce(0) { $0 + $1.amount })
            .with("paid_for_others", row.terms?.lent)
            .with("past_moments", row.terms?.history.count)
            .with("retained", row.terms?.retained == 0 ? nil : row.terms?.retained)
            .with("moves", row.terms?.moves.isEmpty == false ? row.terms?.moves.count : nil)
    }

    func item(_ row: PaymentRow) -> Item {
        Item("payment").with("payment_id", row.id.text)
            .with("order_id", orders[row.orderNumber]?.text).with("provider", row.provider)
            .with("status", "\(row.status.name)").with("amount", row.amount)
            .with("created_at", row.createdAt).with("settled_at", row.settledAt)
            .with("reference", row.reference).with("method", row.method)
            .with("reason", row.cause == .declined ? nil : row.cause.rawValue)
            .with(
                "disputes",
                row.disputes.map { "\($0.reference) \($0.status)" }.joined(separator: ", "))
    }

    func item(_ row: HoldPricesRow) -> Item {
        Item("prices").with("hold_id", holds[row.holdNumber]?.text)
            .with("amounts", row.amounts.map { "\($0)" })
    }

    func item(_ row: FeedRow) -> Item {
        Item("change").with("entry", row.index.rawValue).with("step", row.step)
            .with("type", "\(row.kind.name)").with("order_id", orders[row.orderNumber]?.text)
            .with("amount", row.amount).with("refunded", row.refunded)
    }

    func item(_ row: HoldTermsRow) -> Item {
        Item("terms").with("hold_id", holds[row.holdNumber]?.text)
            .with("allotment", row.pool)
            .with(
                "exchanged_order_id",
                orders[row.exchangedOrder]?.text ?? row.moveSource?.order.id.text
            )
            .with("reference", row.annotations.reference)
            .with("metadata", row.annotations.metadata?.count)
            .with("holder", row.annotations.holder == nil ? nil : "named")
            .with(
                "fares",
                row.fares.isEmpty ? nil : row.fares.map { "\($0.amount)" }.joined(separator: ", "))
    }

    func item(_ row: RefundRow) -> Item {
        Item("refund").with("refund_id", row.id.text)
            .with("payment_id", payments[row.paymentNumber]?.text)
            .with("status", "\(row.status.name)").with("amount", row.amount)
            .with("reason", row.reason).with("created_at", row.createdAt)
            .with("settled_at", row.settledAt).with("failed_at", row.failedAt)
            .with("reference", row.reference)
    }
}

extension EventStatus {
    var text: String { "\(name)" }
}

/// Turns seat numbers into the API's names, such as `S-A-1`. If the node's state lacks the event,
/// its venue or the hold, a seat is shown as `#` and its index in the layout.
struct SeatNames {
    private let inventory: Inventory?

    init(_ inventory: Inventory?) { self.inventory = inventory }

    func names(_ seats: [SeatIndex], of event: EventID) -> [String] {
        name(seats, in: inventory?.event(event)?.content.layout)
    }

    func names(_ seats: [SeatIndex], of hold: HoldID) -> [String] {
        name(seats, in: inventory?.hold(hold)?.event.content.layout)
    }

    func names(_ seats: [SeatIndex], ofOrder order: OrderID) -> [String] {
        name(seats, in: inventory?.order(order)?.event.content.layout)
    }

    private func name(_ seats: [SeatIndex], in layout: Layout?) -> [String] {
        seats.map { seat in
            guard let layout, seat.rawValue < layout.seatCount else { return "#\(seat.rawValue)" }
            return layout.seatName(seat)
        }
    }
}
