import Inventory
import Primitives

extension NamedSchema {
    static let orderHistory = ResponseBody<OrderView> { order, fields in
        let (history, layout) = (order?.history, order?.event.content.layout)
        fields.list("removals", history?.removals.map { ($0, layout) }, .seatRemoval)
        fields.list("refunds", history?.refunds, .orderRefund)
        fields.list("payouts", history?.payouts, .refundMovement)
        fields.maybe("seller", history?.seller.map { Owner($0).name })
        fields.always("own_sale", history?.isOwnSale)
        fields.always("admitted_seat_ids", SeatNames(history?.admitted, layout))
    }

    static let seatRemoval = ResponseBody<(OrderHistory.Removal, Layout?)>("SeatRemoval") {
        subject, fields in
        let removal = subject?.0
        fields.always("at", removal?.at)
        fields.always("seat_ids", SeatNames(removal?.seats, subject?.1))
        fields.maybe("moved_to", removal?.movedTo)
    }

    static let orderRefund = ResponseBody<OrderHistory.Refund>("OrderRefund") { refund, fields in
        fields.always("refund_id", refund?.id)
        fields.always("at", refund?.at)
        fields.always("amount", refund?.amount)
        fields.always("reason", refund?.reason)
        fields.maybe("open", refund?.open, .openRefund)
        fields.maybe("creditor", refund?.creditor, .creditor)
        fields.ifTrue("renewed", refund?.isRenewal)
        fields.list("movements", refund?.movements, .refundMovement)
    }

    static let refundMovement = ResponseBody<Movement>("RefundMovement") { movement, fields in
        fields.always("at", movement?.at)
        fields.always("type", movement?.kind.rawValue, as: .oneOf(Movement.Kind.self))
        fields.always("amount", movement?.amount, as: .integer())
        // Optional, because version 0.4.0 lacks it.
        fields.when(true) { $0.nullable("reference", movement?.reference.nilIfEmpty) }
    }
}
