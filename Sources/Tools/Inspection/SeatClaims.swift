import Inventory
import Primitives
import SeatStore

/// The stored rows about one seat, for `holdfast history`: every remembered hold that requested the
/// seat, with its order, payments and refunds.
struct SeatClaims {
    let event: EventID
    let seat: SeatIndex
    let holds: [HoldRow]
    let orders: [OrderRow]
    let payments: [PaymentRow]
    let refunds: [RefundRow]
    /// The times at which an order's seat was exchanged for others.
    private let exchanges: [(time: WallTime, order: OrderRow)]
    /// All holds of the event that have an order, and all of its payments. They aren't limited to
    /// this seat, because a seat that was dropped before the payment is not in the order.
    let paidHolds: Set<HoldID>
    let eventPayments: Set<PaymentID>
    private let eventNumber: UInt32
    /// An archived event has no seats, only orders.
    private let archivedAt: WallTime?
    /// The item for a hold's expiry, which no command of the log names.
    static let expired = "expired"
    private let seatImage: SeatImage

    /// The seat must belong to the event, and the image to the event's shard.
    init(of seat: SeatIndex, _ event: EventID, in image: ShardImage) {
        let row = image.events.first { $0.content.event == event && !$0.isForgotten }
        let number = row?.number ?? 0
        let holds = image.holds.filter {
            $0.eventNumber == number && $0.requestedSeats.contains(seat)
        }
        let eventOrders = image.orders.filter { $0.eventNumber == number }
        // Find the exchanges within this event, and then those to another event (*moves*).
        exchanges =
            eventOrders.compactMap { row in
                guard let time = row.confirmedAt,
                    let terms = image.terms.holds.first(where: { $0.holdNumber == row.holdNumber }),
                    terms.exchangedSeats.contains(seat),
                    let former = eventOrders.first(where: { $0.number == terms.exchangedOrder })
                else { return nil }
                return (time, former)
            }
            + eventOrders.compactMap { row in
                row.terms?.moves.first { $0.seats.contains(seat) }?.movedAt.map { ($0, row) }
            }
        let exchanged = exchanges.map(\.order.number)
        // Match orders by their seats and not by their holds, because a hold may have dropped the
        // seat before it was paid.
        let orders = eventOrders.filter {
            $0.seats.contains(seat) || $0.cancelledSeats.contains(seat)
                || exchanged.contains($0.number)
        }
        let eventOrderNumbers = Set(eventOrders.map(\.number))
        paidHolds = Set(eventOrders.map(\.hold))
        eventPayments = Set(
            image.payments.filter { eventOrderNumbers.contains($0.orderNumber) }.map(\.id))
        let orderNumbers = Set(orders.map(\.number))
        let payments = image.payments.filter { orderNumbers.contains($0.orderNumber) }
        let paymentNumbers = Set(payments.map(\.number))
        self.event = event
        self.seat = seat
        self.holds = holds
        self.orders = orders
        self.payments = payments
        refunds = image.refunds.filter { paymentNumbers.contains($0.paymentNumber) }
        eventNumber = number
        archivedAt = row?.archivedAt
        let images = image.seats.first { $0.eventNumber == number }?.images ?? []
        seatImage = images.isEmpty ? .initial : images[Int(seat.rawValue)]
    }

    /// The seat's current state, and the rows that claim it.
    func present(_ formatter: RowFormatter) -> [Item] {
        if let archivedAt {
            return [Item("archived").with("since", archivedAt)] + orders.map { formatter.item($0) }
        }
        let seat = formatter.item(seatImage, of: seat, eventNumber)
        let claim = holds.first { $0.number == seatImage.holdNumber }
        guard let hold = claim else { return [seat] }
        let orders = orders.filter { $0.holdNumber == hold.number }
        let payments = payments.filter { row in orders.contains { $0.number == row.orderNumber } }
        let refunds = refunds.filter { row in
            payments.contains { $0.number == row.paymentNumber }
        }
        return [seat, formatter.item(hold)] + orders.map { formatter.item($0) }
            + payments.map { formatter.item($0) } + refunds.map { formatter.item($0) }
    }

    /// What has happened to the seat according to the rows' times. The items have the names of the
    /// log's commands, so that `SeatTrail` can merge the two.
    func moments(_ formatter: RowFormatter) -> [(time: WallTime, item: Item)] {
        var moments: [(time: WallTime, item: Item)] = []
        func record(_ time: WallTime?, _ item: Item) {
            if let time { moments.append((time, item)) }
        }
        for row in holds {
            record(row.createdAt, formatter.item(row))
            let end = Item(row.status == .released ? "release" : Self.expired)
            record(row.endedAt, end.with("hold_id", row.id.text).with("user_id", row.user))
        }
        for row in payments {
            record(row.createdAt, Item("pay").with("payment_id", row.id.text))
            let end = Item("payment_\(row.status.name)").with("payment_id", row.id.text)
            record(row.settledAt, end.with("amount", row.amount))
        }
        for row in orders {
            let order = Item("booked").with("order_id", row.id.text).with("user_id", row.user)
            record(row.confirmedAt, order)
            record(row.cancelledAt, Item("cancel").with("order_id", row.id.text))
        }
        for (time, row) in exchanges {
            record(time, Item("exchange").with("order_id", row.id.text).with("user_id", row.holder))
        }
        for row in refunds {
            let refund = Item("refund_due").with("refund_id", row.id.text)
            record(row.createdAt, refund.with("amount", row.amount).with("reason", row.reason))
            record(row.settledAt, Item("refunded").with("refund_id", row.id.text))
            record(row.failedAt, Item("refund_failed").with("refund_id", row.id.text))
        }
        return moments
    }
}
