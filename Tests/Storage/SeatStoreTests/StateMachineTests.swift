import Inventory
import Primitives
import RandomSales
import SeatStore
import TestSupport
import Testing

/// The real state machine under random commands; its deltas go to the store.
private struct Sale {
    static let shardCount = RandomCommands.shardCount
    static let shards = [ShardID(0), ShardID(1), .system]

    var inventory = Inventory(shardCount: shardCount)
    private var commands: RandomCommands
    private var index = LogIndex.zero
    private var now = WallTime(1_795_343_400_000)
    /// The event that is being retired. It is then created again under the same id.
    private var leaving: CreateEvent?
    private(set) var purgedCount = 0

    init(seed: UInt64) {
        commands = RandomCommands(seed: seed, startsAt: WallTime(1_795_343_000_000))
        for command in commands.newVenue + commands.newEvents { apply(command) }
    }

    private mutating func apply(_ command: Command) {
        index = index.next
        inventory.beginEntry(index, stamp: now, level: .current)
        _ = inventory.apply(command)
        inventory.endEntry()
    }

    mutating func step() {
        now = now + Milliseconds(Int64(commands.random.next(below: 600)))
        if let leaving {
            retire(leaving)
        } else if commands.random.next(below: 60) == 0 {
            leaving = commands.pick(commands.events)
        }
        switch commands.random.next(below: 14) {
        case 0:
            guard let order = commands.pick(commands.orders) else { return }
            give(order)
        case 1:
            guard let order = commands.pick(commands.orders),
                let seat = inventory.order(order)?.seats.first
            else {
                return
            }
            let refund = RefundID(beside: order, bits: commands.draw())
            let part = CancelSeats(order: order, seats: [seat], refund: refund)
            apply(.shard(order.shard, .cancelSeats(part)))
        default:
            // Two steps, so that orders and refunds arise before their event is retired.
            for command in commands.next() + commands.next() {
                if case .shard(_, .hold(let hold)) = command, hold.event == leaving?.event {
                    continue
                }
                apply(command)
            }
        }
    }

    /// Retires a few orders at a time, once no payment is open and no refund is due.
    private mutating func retire(_ event: CreateEvent) {
        for payment in inventory.openPayments() {
            apply(commands.report(.cancelled, of: payment.id))
        }
        for refund in inventory.dueRefunds() {
            let observation = ObserveRefund(refund: refund.id, reference: "re_1")
            apply(.shard(refund.id.shard, .observeRefund(observation)))
        }
        let step = RetireEvent(event: event.event, ageMinSeconds: 0, limit: 2)
        switch inventory.stage(of: event.event) {
        case .live, .archiving: apply(.shard(event.event.shard, .archiveEvent(step)))
        case .archived where commands.random.next(below: 2) == 0:
            let kept = inventory.orders(
                ofEvent: event.event, skipping: 0, status: .confirmed, limit: 1)
            if let order = kept?.orders.first?.order.id { give(order) }
        case .archived: apply(.shard(event.event.shard, .purgeEvent(step)))
        case nil:
            apply(.shard(event.event.shard, .createEvent(event)))
            purgedCount += 1
            leaving = nil
        }
    }

    private mutating func give(_ order: OrderID) {
        let gift = GiveOrder(order: order, user: "friend \(commands.draw())")
        apply(.shard(order.shard, .giveOrder(gift)))
    }

    /// The changes since the last call. With `.stamp`, idle shards get a delta too.
    mutating func takeDeltas(idle: IdleShard, after store: SeatStore) -> [ShardDelta] {
        var deltas: [ShardDelta] = []
        for shard in Self.shards
        where inventory.position(of: shard).appliedIndex > store[shard].appliedIndex {
            if let delta = inventory.takeDelta(of: shard, idle: idle) { deltas.append(delta) }
        }
        return deltas
    }
}

@Suite struct StateMachineTests {
    @Test(arguments: UInt64(1)...10)
    func storedRowsRestoreTheStateMachine(_ seed: UInt64) throws {
        let directory = try TemporaryDirectory()
        let identity = identity(shardCount: Sale.shardCount)
        var sale = Sale(seed: seed)
        var random = PRNG(seed: seed &+ 7)
        var store = try SeatStore(directory: directory.path, identity: identity, mode: .create)
        var (hasBooked, hasRefunded) = (false, false)
        for round in 0..<8 {
            // Several deltas of one shard make one transaction.
            var deltas: [ShardDelta] = []
            for _ in 0...random.next(below: 3) {
                for _ in 0..<random.next(below: 60) { sale.step() }
                deltas += sale.takeDeltas(idle: .skip, after: store)
            }
            try store.write(deltas)
            try store.write(sale.takeDeltas(idle: .writePosition, after: store))
            if round % 3 == 2 {
                store = try SeatStore(
                    directory: directory.path, identity: identity, mode: .existing)
            }
            var restored = Inventory(shardCount: Sale.shardCount)
            for image in try store.loadAll() {
                try restored.restore(image)
                hasBooked = hasBooked || image.orders.contains { $0.status == .confirmed }
                hasRefunded = hasRefunded || !image.refunds.isEmpty
            }
            for shard in Sale.shards {
                #expect(
                    restored.position(of: shard) == sale.inventory.position(of: shard),
                    "seed \(seed), round \(round), shard \(shard.name)")
            }
        }
        #expect(hasBooked && hasRefunded && sale.purgedCount > 0)
        for shard in store.shards {
            let shell = try SQLShell(directory.file("\(shard.shard.name).sqlite"))
            #expect(try shell.rows("PRAGMA foreign_key_check") == [])
        }
    }
}
