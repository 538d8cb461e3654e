import Inventory
import Primitives
import Testing

/// Two shops whose shows are sold, cancelled, refunded, archived and purged in random order.
struct RandomSeason {
    var world = World()
    private var random: PRNG
    /// Three shows at a time. A show that is purged gives way to a new one.
    private var events: [EventID] = []
    private var payments: [PaymentID] = []
    private static let hour = Milliseconds.seconds(3_600)

    init(seed: UInt64) {
        random = PRNG(seed: seed)
        world.makeVenue()
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value? {
        values.isEmpty ? nil : values[random.next(in: 0...values.count - 1)]
    }

    private mutating func hours(_ range: ClosedRange<Int>) -> Milliseconds {
        Milliseconds(Self.hour.rawValue * Int64(random.next(in: range)))
    }

    mutating func step() {
        events.removeAll { world.inventory.stage(of: $0) == nil }
        while events.count < 3 { createEvent() }
        guard let event = pick(events) else { return }
        switch random.next(in: 0...15) {
        case 0...4: sell(at: event)
        case 5...8: changeMoney()
        case 9...11: gatherCrowd(at: event)
        case 12: change(event)
        case 13: retire(event)
        default: pass(hours(1...12))
        }
    }

    private mutating func createEvent() {
        var event = world.newEvent("\(world.bits())", startsAt: world.now + hours(10...60))
        if world.level.keepsLocalStarts { event.utcOffsetSeconds = 3_600 }
        event.owner = pick(["north\u{1F}shop", "south\u{1F}shop"]) ?? ""
        _ = world.apply(event)
        events.append(event.event)
    }

    private mutating func sell(at event: EventID) {
        let seat = UInt32(random.next(in: 0...9))
        guard let hold = world.hold(event, [seat], user: "u\(seat)").hold else { return }
        let provider = pick(["simulated", PaymentRow.external]) ?? ""
        guard let payment = world.begin(hold.id, provider: provider, .report).payment else {
            return
        }
        payments.append(payment.id)
        if random.next(in: 0...4) > 0 { finish(payment) }
    }

    private mutating func finish(_ payment: PaymentDetails) {
        _ =
            payment.provider == PaymentRow.external
            ? world.settle(payment.id, isPaid: true) : world.observe(payment, .succeeded)
    }

    private mutating func changeMoney() {
        guard let id = pick(Array(payments.suffix(6))), let payment = world.inventory.payment(id)
        else { return }
        guard let refund = world.inventory.refunds(ofPayment: id).last else {
            if payment.status.isOpen { finish(payment) } else { _ = world.cancel(payment.order) }
            return
        }
        guard payment.provider != PaymentRow.external, random.next(in: 0...3) > 0 else {
            let status = pick(Dispute.Status.allCases) ?? .open
            let dispute = Dispute(reference: "dp", status: status, amount: 200)
            world.apply(.shard(id.shard, .observeDispute(.init(payment: id, dispute: dispute))))
            return
        }
        let report = ObserveRefund(
            refund: refund.id, reference: "re", status: .failed, wait: pick([nil, .dispute]) ?? nil)
        world.apply(.shard(id.shard, .observeRefund(report)))
    }

    private mutating func gatherCrowd(at event: EventID) {
        if event.bits.isMultiple(of: 3) {
            _ = world.setQueue(event, rate: 1, active: 1)
            for _ in 0..<2 { _ = world.join(event, "\(world.bits())") }
            return world.admit(event)
        }
        world.setWishes(event)
        // The party waits, because no row is free.
        _ = world.block(event, [4, 9])
        let party = SeatPick(quantity: 5, isTogether: true)
        _ = world.wish(event, "\(world.bits())", party, until: world.now + hours(1...20))
    }

    private mutating func change(_ event: EventID) {
        let time = world.now + hours(1...20)
        let yesterday = world.now + .seconds(-86_400 / 2)
        switch random.next(in: 0...3) {
        case 0: world.change(event) { $0.cancelAt = .some(nil) }
        case 1: world.change(event) { $0.startsAt = max(yesterday, WallTime(1)) }
        default: world.change(event) { $0.cancelAt = time }
        }
    }

    private mutating func retire(_ event: EventID) {
        for payment in world.inventory.openPayments() { finish(payment) }
        for refund in world.inventory.dueRefunds() where refund.id.shard == event.shard {
            _ = world.refund(refund.id, .paidOut)
        }
        if world.inventory.stage(of: event) == .archived {
            _ = world.purge(event, after: .zero)
        } else {
            _ = world.archive(event, after: .zero)
        }
    }

    /// Lets time pass, and takes the expiry steps that a leader would.
    mutating func pass(_ span: Milliseconds) {
        world.now = world.now + span
        let step = ExpireDue(limit: 100, feedSeconds: 2 * 86_400)
        for shard in world.inventory.shards.dropLast() {
            for _ in 0..<20 {
                let due = world.inventory.nextDue(shard, for: step, by: world.level)
                guard let due, due <= world.now else { break }
                world.apply(.shard(shard, .expireDue(step)))
            }
        }
    }
}
