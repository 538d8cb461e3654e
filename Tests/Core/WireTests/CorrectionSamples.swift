import Inventory
import Primitives

extension CommandSamples {
    private static let late: MoveStep = {
        var step = MoveStep(order: id(1), hold: id(2), .pledge(seats: seats, holder: 3, taker: 4))
        step.latePayment = LatePayment(
            hold: RemoteID(id(2)), payment: RemoteID(id(5)), reference: "r")
        return step
    }()

    private static let report = ObservePayment(
        payment: id(5), status: .succeeded, amount: 6, currency: "EUR", reference: "r",
        refund: id(7))

    static let sellersReports = [
        CommandForms("b56d5e1", "pledgeForPayment", late, { .moveStep($0) })
            .only(["method": { $0.latePayment?.method = "card" }]),
        CommandForms("b56d5e1", "observePayment", report, { .observePayment($0) })
            .only(["method": { $0.method = "card" }]),
        CommandForms(
            "b56d5e1", "settlePayment",
            SettlePayment(payment: id(5), isPaid: true, reference: "r"), { .settlePayment($0) }
        ).only(["refund if unused": { $0.refundsIfUnused = true }]),
        CommandForms(
            "b56d5e1", "settleRefund",
            ObserveRefund(refund: id(2), reference: "r", status: .paidOut), { .observeRefund($0) }
        ).only([
            "pending": { $0.payoutStatus = .pending },
            "succeeded": { $0.payoutStatus = .succeeded },
            "failed": { $0.payoutStatus = .failed },
        ]),
        CommandForms(
            "b56d5e1", "observeDispute",
            ObserveDispute(
                payment: id(5), dispute: Dispute(reference: "d", status: .open, amount: 6)),
            { .observeDispute($0) }
        ).only(["of a charge": { $0.charge = "r" }]),
    ].flatMap(\.self)

    static let statedOrders = CommandForms(
        "unreleased", "bookOrders",
        BookOrders(event: id(1), orders: [StatedOrder(id(2), hold: id(3), user: "u")]),
        { .bookOrders($0) }
    ).with([
        "with every fact": { command in
            var seat = StatedOrder.Seat(SeatIndex(4), amount: 5)
            (seat.refunded, seat.type, seat.category) = (1, "child", "Premium")
            var payment = StatedOrder.Payment(id(6), amount: 7)
            (payment.method, payment.reference, payment.seller) = ("card", "ch", "shop")
            payment.isPayLater = true
            var refund = StatedOrder.Refund(id(8), of: id(6), amount: 1)
            (refund.isGoodwill, refund.paid) = (true, PaidRefund(method: "cash", reference: "re"))
            var order = command.orders[0]
            (order.seats, order.payments, order.refunds) = ([seat], [payment], [refund])
            (order.isCancelled, order.isReissue, order.isKeyed) = (true, true, true)
            (order.codeNumber, order.annotations) = (9, Annotations(reference: "r"))
            order.exchange = SeatExchange(order: id(10), seats: seats)
            command.orders = [order]
        }
    ])

    static let corrections = [
        CommandForms(
            "6a18edf", "correctOrder", OrderCorrection(order: id(1), key: "k", .refund(500)),
            { .correctOrder($0) }
        ).with([
            "reissue": { $0.action = .reissue(Reissue(order: id(2), hold: id(3), user: nil)) },
            "reissue to another": {
                let name = Annotations(holder: TicketHolder(name: "Zoë", email: nil))
                $0.action = .reissue(
                    Reissue(order: id(2), hold: id(3), user: "v", annotations: name))
            },
        ]),
        CommandForms(
            "d1aa91a", "correctOrder", OrderCorrection(order: id(1), key: "k", .refund(500)),
            { .correctOrder($0) }
        ).only(["of a payment": { $0.payment = id(5) }]),
        CommandForms(
            "unreleased", "correctOrder", OrderCorrection(order: id(1), key: "k", .refund(500)),
            { .correctOrder($0) }
        ).only(["paid": { $0.paid = PaidRefund(method: "card", reference: "re_1") }]),
        CommandForms("6a18edf", "hold", Release.hold, { .hold($0) }).only([
            "with inherited types": {
                $0.options = HoldOptions(exchange: SeatExchange(order: id(1), seats: seats))
                $0.options?.exchangedTypes = ["child", ""]
            }
        ]),
        CommandForms("6a18edf", "pledgeForPayment", late, { .moveStep($0) }).with(),
        CommandForms("6a18edf", "observePayment", report, { .observePayment($0) })
            .only(["pledged": { $0.isPledged = true }]),
        CommandForms("8ba0282", "observePayment", report, { .observePayment($0) })
            .only(["inherited": { $0.inherited = Annotations(reference: "r") }]),
        CommandForms(
            "6a18edf", "refundMove",
            MoveStep(order: id(1), hold: id(2), .refund(number: 3, amount: 4)),
            { .moveStep($0) }
        ).only(["goodwill": { $0.isGoodwill = true }]),
        CommandForms(
            "8ba0282", "refundMove",
            MoveStep(order: id(1), hold: id(2), .refund(number: 3, amount: 0)),
            { .moveStep($0) }
        ).only(["bounced": { $0.hasBounced = true }]),
        CommandForms(
            "6a18edf", "resendTickets", ResendTickets(event: id(1), email: "a@example.org"),
            { .feature(.resend($0)) }
        ).with(),
        CommandForms(
            "772d743", "resendTickets with a key",
            ResendTickets(event: id(1), email: "JÖRG@bücher.example"), { .feature(.resend($0)) }
        ).with(),
        CommandForms(
            "6a18edf", "makeWish",
            MakeWish(event: id(1), user: "u", pick: SeatPick(quantity: 1), randomBits: 2),
            { .feature(.wishes(.make($0))) }
        ).only(["named": { $0.holder = TicketHolder(email: "a@example.org", language: "de") }]),
    ].flatMap(\.self)
}
