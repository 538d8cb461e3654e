import Inventory
import Primitives
import Testing

extension World {
    static let day = Milliseconds.seconds(86_400)

    mutating func archive(
        _ event: EventID, after age: Milliseconds = World.day, limit: UInt32 = 100
    ) -> Outcome {
        apply(.shard(event.shard, .archiveEvent(Self.step(event, age, limit))))
    }

    mutating func purge(
        _ event: EventID, after age: Milliseconds = World.day, limit: UInt32 = 100
    ) -> Outcome {
        apply(.shard(event.shard, .purgeEvent(Self.step(event, age, limit))))
    }

    private static func step(
        _ event: EventID, _ age: Milliseconds, _ limit: UInt32
    ) -> RetireEvent {
        RetireEvent(event: event, ageMinSeconds: UInt32(age.rawValue / 1_000), limit: limit)
    }

    mutating func confirmRefunds() {
        for refund in inventory.dueRefunds() {
            let observation = ObserveRefund(refund: refund.id, reference: "re_1")
            _ = apply(.shard(refund.id.shard, .observeRefund(observation)))
        }
    }

    /// An order that is paid for.
    mutating func booked(
        _ event: EventID, _ seats: [UInt32], user: String = "u", key: String = "pay"
    ) throws -> PaymentDetails {
        let hold = try held(event, seats, user: user)
        let payment = try begun(hold.id, key: key)
        #expect(observe(payment, .succeeded).tag == "payment succeeded")
        return payment
    }

    /// The changes as a reader of the feed sees them.
    var feedLines: [String] {
        (inventory.changes(after: nil, limit: 1_000)?.changes ?? []).map { change in
            let order = change.order.map {
                "\($0.id.text) \($0.user) \($0.seats.map(\.rawValue)) \($0.status) \($0.amount)"
                    + " \($0.refunded) \($0.payments.map(\.id.text)) \($0.event.content.event.name)"
            }
            let refund = change.refund.map { "\($0.id.text) \($0.amount) \($0.status)" }
            let event = change.event?.content.event.name
            return "\(change.kind) \(order ?? "") \(refund ?? "") \(event ?? "")"
        }
    }

    /// Expires all changes that are in the feed so far.
    mutating func forgetChanges() {
        now = now + .seconds(60)
        for shard in inventory.shards.dropLast() {
            apply(.shard(shard, .expireDue(ExpireDue(limit: 100_000, feedSeconds: 60))))
        }
    }

    /// Advances to a day after the event's start. If `isRead`, the feed's changes expire too.
    mutating func letPass(_ event: EventID, isRead: Bool = true) throws {
        let startsAt = try #require(inventory.event(event)).content.event.startsAt
        pass(startsAt + World.day - now)
        if isRead { forgetChanges() }
    }
}

extension World {
    /// Lets the event sell after its show.
    mutating func keepSelling(_ event: EventID) { change(event) { $0.offSaleAt = WallTime(.max) } }

    /// Creates another event in the shard.
    mutating func eventOnSale(in shard: ShardID) throws -> EventID {
        let index = index
        let key = (0..<1_000).lazy.map { "\(index) \($0)" }.first {
            EventID.derived(owner: "owner", key: $0, in: .first, shardCount: Self.shardCount).shard
                == shard
        }
        var event = newEvent(try #require(key), startsAt: .zero)
        event.terms.offSaleAt = WallTime(.max)
        #expect(apply(event).tag == "event")
        return event.event
    }
}
