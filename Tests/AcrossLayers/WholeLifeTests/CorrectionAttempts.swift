import Inventory

extension Attempt {
    static let corrections = [
        correction("a refund") { _ in .refund(1) },
        correction("a reissue") { sale in
            .reissue(
                Reissue(
                    order: OrderID(group: Sale.group, shard: Sale.shard, bits: sale.bits()),
                    hold: HoldID(group: Sale.group, shard: Sale.shard, bits: sale.bits()),
                    user: "heir"))
        },
    ]

    private static func correction(
        _ name: String, _ action: @escaping @Sendable (inout Sale) -> OrderCorrection.Action
    ) -> Attempt {
        Attempt(name) { show, sale in
            show.orders.map {
                .correctOrder(OrderCorrection(order: $0.order.id, key: name, action(&sale)))
            }
        }
    }
}

extension Attempt {
    static let resendings = [
        Attempt("") { show, _ in
            let holder = Annotations(holder: TicketHolder(email: "a@example.org", language: "de"))
            return show.orders.map {
                .giveOrder(GiveOrder(order: $0.order.id, user: nil, annotations: holder))
            } + [.feature(.resend(ResendTickets(event: show.event, email: "a@example.org")))]
        }
    ]
}
