import Inventory

extension Attempt {
    /// The attempts whose key is recorded, each with a key.
    static var signed: [Attempt] {
        let names: [CommandName] = [
            .createEvent, .amendEvent, .setBlocked, .setAllotment, .setQueue, .bookPaid,
            .settlePayment, .cancelOrder, .cancelSeats, .giveOrder, .observeRefund,
            .observeDispute,
        ]
        return (names.flatMap(\.attempts) + exchanges).map { attempt in
            var signed = attempt
            signed.commands = { show, sale in
                attempt.commands(show, &sale).map { command in
                    guard case .shard(let shard, let inner) = command, inner.isAttributed else {
                        return command
                    }
                    return .attributed(by: "globe\u{1F}ann", shard, inner)
                }
            }
            return signed
        }
    }
}
