import Inventory
import Primitives

extension Attempt {
    static let statedOrders = [
        unknown("at free seats") { spare(2) },
        unknown("at sold seats") { Role.booked.seats([0]) + spare(1) },
        unknown("at seats that are kept") { Role.kept.seats([2, 3]) },
        unknown("at lapsed seats") { Role.lapsed.seats([0]) },
        Attempt("block until booked") { show, _ in
            let seats = Role.booked.seats([0]) + Role.kept.seats([2]) + spare(2)
            return [SetBlocked.Target.blocked, .available].map { target in
                .setBlocked(
                    SetBlocked(
                        event: show.event, seats: seats, target: target, includesTaken: true,
                        isUntilBooked: true))
            }
        },
        known("as it is") { _ in },
        known("with fewer seats") { $0.seats = $0.seats.suffix(1) },
        known("and refunded") { facts in
            facts.isCancelled = true
            guard let payment = facts.payments.first, payment.amount > 0 else { return }
            let id = RefundID(beside: facts.id, bits: StatedOrder.bits(for: "r", of: facts.id))
            facts.refunds = [StatedOrder.Refund(id, of: payment.id, amount: 1)]
        },
    ]

    private static func unknown(_ name: String, _ seats: @escaping @Sendable () -> [SeatIndex])
        -> Attempt
    {
        Attempt(name) { show, sale in
            var facts = StatedOrder(
                OrderID(beside: show.event, bits: sale.bits()),
                hold: HoldID(beside: show.event, bits: sale.bits()), user: "lost")
            facts.seats = seats().map { StatedOrder.Seat($0, amount: 300) }
            let payment = PaymentID(beside: show.event, bits: sale.bits())
            facts.payments = [StatedOrder.Payment(payment, amount: 600)]
            return [.bookOrders(BookOrders(event: show.event, orders: [facts]))]
        }
    }

    /// States each of the show's orders as paid with its newest payment, and then changed.
    private static func known(
        _ name: String, _ change: @escaping @Sendable (inout StatedOrder) -> Void
    )
        -> Attempt
    {
        Attempt(name) { show, _ in
            show.orders.map { known in
                var facts = StatedOrder(
                    known.order.id, hold: known.order.hold, user: known.order.user)
                facts.seats = known.seats.map { StatedOrder.Seat($0.index, amount: $0.price ?? 0) }
                facts.payments = known.order.payments.suffix(1).map {
                    var payment = StatedOrder.Payment($0.id, amount: $0.amount)
                    payment.provider = $0.provider
                    return payment
                }
                change(&facts)
                return .bookOrders(BookOrders(event: show.event, orders: [facts]))
            }
        }
    }
}
