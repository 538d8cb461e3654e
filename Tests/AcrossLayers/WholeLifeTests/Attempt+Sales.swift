import Inventory
import Primitives

// Commands of buyers and sellers.
extension Attempt {
    /// A hold by a buyer who is admitted, if there is a waiting room.
    private static func hold(
        _ show: Show, _ sale: inout Sale, _ seats: [SeatIndex], user: String = "guest",
        amounts: [Int64]? = nil, options: HoldOptions? = nil
    ) -> ShardCommand {
        let bits = sale.bits()
        return .hold(
            HoldSeats(
                event: show.event, hold: HoldID(group: Sale.group, shard: Sale.shard, bits: bits),
                user: user,
                key: "\(bits)", seats: seats, ttlSeconds: nil, amounts: amounts,
                ticketBits: show.tickets[user], options: options))
    }

    static let holds = [
        Attempt("seats") { [hold($0, &$1, spare(2))] },
        Attempt("seats out of turn") { [hold($0, &$1, spare(2), user: "waiting")] },
        Attempt("lapsed seats") { [hold($0, &$1, Role.lapsed.seats([0]))] },
        Attempt("sold seats") { [hold($0, &$1, Role.booked.seats([0, 1]))] },
        Attempt("too many seats") { [hold($0, &$1, spare(4))] },
        Attempt("at a seller's prices") { [hold($0, &$1, spare(2), amounts: [100, 200])] },
        Attempt("chosen seats") {
            [hold($0, &$1, [], options: HoldOptions(pick: SeatPick(quantity: 2)))]
        },
        Attempt("chosen seats of a seller") {
            [hold($0, &$1, [], amounts: [], options: HoldOptions(pick: SeatPick(quantity: 2)))]
        },
        Attempt("kept seats") {
            let key = AllotmentKey(name: Show.allotment, code: Show.code)
            return [hold($0, &$1, Role.kept.seats([2]), options: HoldOptions(allotment: key))]
        },
    ]

    /// Each order's buyer exchanges some of their seats.
    static let exchanges = [1, 2].map { count in
        Attempt("\(count) for another") { show, sale in
            show.orders.enumerated().map { index, known in
                let order = known.order
                let exchange = SeatExchange(
                    order: order.id, seats: Array(order.seats.prefix(count)))
                return hold(
                    show, &sale, spare(1, from: index), user: order.user,
                    options: HoldOptions(exchange: exchange))
            }
        }
    }

    private static func holdChange(
        _ name: String, key: String? = nil,
        _ change: @escaping @Sendable (inout AmendHold, [SeatIndex], _ index: Int) -> Void
    ) -> Attempt {
        Attempt(name) { show, sale in
            show.holds.enumerated().map { index, hold in
                var command = AmendHold(
                    hold: hold.hold, extendSeconds: nil, releaseSeats: [], seatsMax: 10, key: key)
                change(&command, sale.inventory.hold(hold.hold)?.seats ?? hold.seats, index)
                return .amendHold(command)
            }
        }
    }

    static let holdChanges = [
        holdChange("time") { change, _, _ in change.extendSeconds = 60 },
        holdChange("time with a key", key: "key") { change, _, _ in change.extendSeconds = 60 },
        holdChange("without its first seat") { change, seats, _ in
            change.releaseSeats = Array(seats.prefix(1))
        },
        holdChange("without its last seat") { change, seats, _ in
            change.releaseSeats = seats.suffix(1)
        },
        holdChange("without seats") { change, seats, _ in change.releaseSeats = seats },
        holdChange("with a further seat") { change, _, index in
            change.addSeats = spare(1, from: index)
        },
        holdChange("with another seat", key: "key") { change, seats, index in
            change.releaseSeats = Array(seats.prefix(1))
            change.addSeats = spare(1, from: index)
        },
    ]

    private static func purchase(_ name: String, _ rule: DeadlineRule) -> Attempt {
        Attempt(name) { show, sale in
            show.holds.map { hold in
                .beginPayment(
                    BeginPayment(
                        hold: hold.hold, key: "late \(hold.hold.bits)",
                        token: rule == .cancel ? "tok" : "",
                        provider: rule == .cancel ? "card" : PaymentRow.external,
                        payment: PaymentID(group: Sale.group, shard: Sale.shard, bits: sale.bits()),
                        order: OrderID(group: Sale.group, shard: Sale.shard, bits: sale.bits()),
                        deadline: .seconds(60), deadlineRule: rule))
            }
        }
    }

    static let purchases = [
        purchase("by card", .cancel), purchase("by invoice", .free),
        purchase("by invoice without end", .report),
        Attempt("at the price that was shown") { show, sale in
            purchase("", .cancel).commands(show, &sale).compactMap { command in
                guard case .shard(_, .beginPayment(var payment)) = command else { return nil }
                payment.expectedAmount = sale.inventory.hold(payment.hold)?.amount
                return .beginPayment(payment)
            }
        },
        Attempt("as a reservation") { show, sale in
            purchase("", .free).commands(show, &sale).compactMap { command in
                guard case .shard(_, .beginPayment(var payment)) = command else { return nil }
                payment.isPayLater = true
                return .beginPayment(payment)
            }
        },
    ]

    static let sales = [
        Attempt("") { show, sale in
            show.holds.map { hold in
                .bookPaid(
                    BookPaid(
                        hold: hold.hold, key: "till \(hold.hold.bits)",
                        payment: PaymentID(group: Sale.group, shard: Sale.shard, bits: sale.bits()),
                        order: OrderID(group: Sale.group, shard: Sale.shard, bits: sale.bits()),
                        method: "cash",
                        reference: "\(hold.hold.bits)",
                        amount: max(0, sale.inventory.hold(hold.hold)?.amount ?? 0),
                        currency: "EUR"))
            }
        }
    ]
}

// Commands on payments and orders.
extension Attempt {
    static let tracks = [
        Attempt("") { show, _ in
            show.payments.map {
                .trackPayment(
                    TrackPayment(payment: $0.id, reference: "seen", actionTimeout: .seconds(99)))
            }
        }
    ]

    static let observations = [
        ("succeeded", ObservePayment.Status.succeeded, 0), ("declined", .declined, 0),
        ("cancelled", .cancelled, 0), ("succeeded for too much", .succeeded, 7),
    ].map { name, status, surplus in
        Attempt(name) { show, _ in
            let hasCause = status == .declined
            return show.payments.map { payment in
                .observePayment(
                    ObservePayment(
                        payment: payment.id, status: status,
                        amount: payment.amount + Int64(surplus), currency: "EUR",
                        reference: "late", refund: payment.id.refund,
                        cause: hasCause ? .expiredCard : .declined))
            }
        }
    }

    static let disputes = Dispute.Status.allCases.map { status in
        Attempt(status.rawValue) { show, _ in
            show.payments.map { payment in
                let dispute = Dispute(reference: "dp", status: status, amount: payment.amount)
                return .observeDispute(ObserveDispute(payment: payment.id, dispute: dispute))
            }
        }
    }

    static let settlements = [true, false].map { isPaid in
        Attempt(isPaid ? "paid" : "unpaid") { show, _ in
            show.payments.map {
                .settlePayment(SettlePayment(payment: $0.id, isPaid: isPaid, reference: "till"))
            }
        }
    }

    static let cancellations = [
        Attempt("") { show, sale in
            show.orders.map { known in
                .cancelOrder(
                    CancelOrder(order: known.order.id, refund: sale.refundID(of: known.order.id)))
            }
        }
    ]

    static let partialCancellations = [1, 9].map { count in
        Attempt(count == 1 ? "of one" : "of all") { show, sale in
            show.orders.filter { !$0.order.seats.isEmpty }.map { known in
                .cancelSeats(
                    CancelSeats(
                        order: known.order.id, seats: Array(known.order.seats.prefix(count)),
                        refund: RefundID(group: Sale.group, shard: Sale.shard, bits: sale.bits())))
            }
        }
    }

    static let gifts = [
        Attempt("") { show, _ in
            show.orders.map { .giveOrder(GiveOrder(order: $0.order.id, user: "heir")) }
        }
    ]

    static let refunds = [
        ("succeeded", ObserveRefund.Status.succeeded), ("failed", .failed), ("paid out", .paidOut),
        ("delayed", .delayed),
    ].map { name, reported in
        Attempt(name) { show, _ in
            show.refunds.map {
                let wait: RefundWait? = reported == .delayed ? .balance : nil
                return .observeRefund(
                    ObserveRefund(refund: $0.id, reference: "late", status: reported, wait: wait))
            }
        }
    }
}
