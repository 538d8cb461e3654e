import Inventory
import Primitives

extension World {
    /// A hold whose seats are chosen.
    mutating func hold(
        _ event: EventID, _ pick: SeatPick? = nil, seats: [UInt32] = [], user: String = "u",
        key: String? = nil, allotment: AllotmentKey? = nil, exchange: SeatExchange? = nil
    ) -> Outcome {
        let bits = bits()
        return apply(
            .shard(
                event.shard,
                .hold(
                    HoldSeats(
                        event: event, hold: HoldID(beside: event, bits: bits), user: user,
                        key: key ?? "key-\(bits)", seats: seats.map(SeatIndex.init),
                        ttlSeconds: nil,
                        options: HoldOptions(pick: pick, allotment: allotment, exchange: exchange)))
            ))
    }
}
