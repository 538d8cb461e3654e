import Inventory
import Primitives

// Annotations, fares, fees and moves.
extension Attempt {
    private static let person = Annotations(
        reference: "17", metadata: [MetadataEntry(key: "school", value: "North")],
        holder: TicketHolder(name: "A. Buyer", email: "buyer@example.com"))

    static let detailedHolds = [
        Attempt("annotated, at a seller's price") { show, sale in
            var options = HoldOptions()
            options.fares = [FareChoice(seat: spare(1)[0], amount: 70)]
            let bits = sale.bits()
            return [
                .hold(
                    HoldSeats(
                        event: show.event,
                        hold: HoldID(group: Sale.group, shard: Sale.shard, bits: bits),
                        user: "guest", key: "\(bits)", seats: spare(2), ttlSeconds: nil,
                        ticketBits: show.tickets["guest"], options: options, annotations: person))
            ]
        }
    ]

    static let detailChanges = [
        Attempt("annotated, at another price") { show, _ in
            show.holds.map { hold in
                var command = AmendHold(
                    hold: hold.hold, extendSeconds: nil, releaseSeats: [], key: nil)
                command.fares = hold.seats.prefix(1).map { FareChoice(seat: $0, amount: 70) }
                command.annotations = person
                return .amendHold(command)
            }
        }
    ]

    static let cancellationsWithFees = [0, 30].map { (amount: Int64) in
        Attempt("for \(amount)") { show, sale in
            show.orders.map {
                .cancelOrder(
                    CancelOrder(
                        order: $0.order.id, refund: sale.refundID(of: $0.order.id), amount: amount))
            }
        }
    }

    static let annotations = [nil, "heir"].map { user in
        Attempt("annotated for \(user ?? "its user")") { show, _ in
            show.orders.map {
                .giveOrder(GiveOrder(order: $0.order.id, user: user, annotations: person))
            }
        }
    }

    static let erasures = [
        Attempt("") { show, _ in
            show.orders.flatMap { known in
                [
                    .giveOrder(GiveOrder(order: known.order.id, user: nil, annotations: person)),
                    .erasePersonalData(ErasePersonalData(user: known.order.user)),
                ]
            }
        }
    ]

    /// Each order's first seat goes to a hold in another shard.
    static let moves = [
        ("pledged", []), ("released", [.release]),
        (
            "finished",
            [.finish(successor: OrderID(group: Sale.group, shard: ShardID(1), bits: 5), credit: 60)]
        ),
        (
            "refunded",
            [
                .finish(
                    successor: OrderID(group: Sale.group, shard: ShardID(1), bits: 5), credit: 60),
                .refund(number: 1, amount: 40),
            ]
        ),
    ].map { (name, actions: [MoveStep.Action]) in
        Attempt(name) { show, _ in
            show.orders.flatMap { known in
                let order = known.order
                let pledge = MoveStep.Action.pledge(
                    seats: Array(order.seats.prefix(1)), holder: MoveSource.digest(of: order.user),
                    taker: 7)
                let hold = HoldID(group: Sale.group, shard: ShardID(1), bits: order.id.bits)
                return ([pledge] + actions).map {
                    ShardCommand.moveStep(MoveStep(order: order.id, hold: hold, $0))
                }
            }
        }
    }
}
