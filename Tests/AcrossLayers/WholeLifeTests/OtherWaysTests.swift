import Inventory
import Primitives
import SaleChecks
import Testing

/// Two ways to the same result must leave the same state.
@Suite struct OtherWaysTests {
    private let show = Show(.onSale, .plain, number: 0)
    private var sale = Sale(level: .current)
    private let order: OrderView

    init() throws {
        sale.publishVenue()
        sale.apply(.createEvent(show.creation))
        var show = show
        sale.cast(.booked, &show)
        sale.look(at: &show)
        order = try #require(show.orders.first?.order)
    }

    /// The order's state after these cancellations.
    private func cancelled(_ parts: [[SeatIndex]]) -> [Int64] {
        var sale = sale
        for seats in parts {
            let refund = RefundID(group: Sale.group, shard: Sale.shard, bits: sale.bits())
            sale.apply(.cancelSeats(CancelSeats(order: order.id, seats: seats, refund: refund)))
        }
        let view = sale.inventory.order(order.id)
        return [view?.amount ?? -1, view?.refunded ?? -1]
    }

    @Test func cancellingSeatBySeatEqualsCancellingAtOnce() {
        #expect(cancelled([order.seats]) == cancelled(order.seats.map { [$0] }))
    }

    /// A restored cluster's history may diverge from the original's, and the provider sees both.
    @Test func refundIDNamesOnlyOneRefundAcrossHistories() {
        var ways: [(inout Sale) -> Void] = [
            { [order] sale in
                let refund = sale.refundID(of: order.id)
                sale.apply(.cancelOrder(CancelOrder(order: order.id, refund: refund)))
            }
        ]
        for count in 1...2 {
            ways.append { [show, order] sale in
                sale.exchange(order.seats.prefix(count), of: order, at: show)
            }
        }
        var amounts: [RefundID: Int64] = [:]
        for way in ways {
            var other = sale
            way(&other)
            for refund in other.inventory.dueRefunds() {
                let known = amounts.updateValue(refund.amount, forKey: refund.id)
                #expect(known == nil || known == refund.amount)
            }
        }
    }
}

extension Sale {
    /// Exchanges the seats for one seat at a tenth of the price.
    fileprivate mutating func exchange(
        _ seats: ArraySlice<SeatIndex>, of order: OrderView, at show: Show
    ) {
        let hold = HoldID(group: Sale.group, shard: Self.shard, bits: bits())
        let exchange = SeatExchange(order: order.id, seats: Array(seats))
        apply(
            .hold(
                HoldSeats(
                    event: show.event, hold: hold, user: order.user, key: "exchange",
                    seats: Attempt.spare(1), ttlSeconds: nil, amounts: [50],
                    options: HoldOptions(exchange: exchange))))
        apply(
            .beginPayment(
                BeginPayment(
                    hold: hold, key: "exchange", token: "", provider: "card",
                    payment: PaymentID(group: Sale.group, shard: Self.shard, bits: bits()),
                    order: OrderID(group: Sale.group, shard: Self.shard, bits: bits()),
                    deadline: .seconds(60))))
    }
}
