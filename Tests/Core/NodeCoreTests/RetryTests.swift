import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// Many payments while the provider doesn't answer.
@Suite struct RetryTests {
    private let inventory = Self.sale(of: 1_000)
    private var driver = PaymentDriver()
    private var now = MonotonicTime(nanoseconds: 1)

    /// An event of which every seat is being paid.
    private static func sale(of count: UInt32) -> Inventory {
        var inventory = Inventory(shardCount: 1)
        let sections = [
            LayoutSection(
                id: "S", name: "Stalls", color: nil,
                rows: [LayoutRow(id: "A", seats: .range(first: 1, last: count))])
        ]
        let layout = LayoutCodec.encode(sections)
        let parts = ImportVenuePart.split(layout, of: NodeSale.venue)
        let venue = PublishVenue(
            venue: NodeSale.venue, owner: "o", name: "Arena", partCount: UInt32(parts.count),
            layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1)
        let event = NodeSale(shardCount: 1).event
        let shard = event.shard
        var commands: [[Command]] = [
            parts.map { .system(.importVenuePart($0)) } + [.system(.publishVenue(venue))]
        ]
        if case .createEvent(let event) = NodeSale.newEvent(event, ttlSeconds: 600) {
            commands.append([.shard(shard, .createEvent(event))])
        }
        commands += (0..<count).map { seat in
            let bits = UInt128(seat + 1)
            let hold = HoldID(group: .first, shard: shard, bits: bits)
            return [
                .shard(
                    shard,
                    .hold(
                        HoldSeats(
                            event: event, hold: hold, user: "\(seat)", key: "k",
                            seats: [SeatIndex(seat)], ttlSeconds: nil))),
                .shard(
                    shard,
                    .beginPayment(
                        BeginPayment(
                            hold: hold, key: "k", token: "tok_visa", provider: "simulated",
                            payment: PaymentID(group: .first, shard: shard, bits: bits),
                            order: OrderID(group: .first, shard: shard, bits: bits),
                            deadline: .seconds(600)))),
            ]
        }
        for (index, commands) in commands.enumerated() {
            inventory.beginEntry(
                LogIndex(UInt64(index + 1)), stamp: NodeCluster.epoch, level: .current)
            for command in commands { _ = inventory.apply(command) }
            inventory.endEntry()
        }
        return inventory
    }

    /// Lets time pass, and gives every call the same answer.
    /// - Returns: the payments that the provider was asked about.
    private mutating func run(for span: Milliseconds, _ answer: ProviderResult) -> [PaymentID] {
        var asked: [PaymentID] = []
        for _ in 0..<span.rawValue / 10 {
            now = now + Milliseconds(10)
            for id in driver.dueCalls(at: now) {
                switch driver.request(of: id, in: inventory)?.request {
                case .create(let payment), .fetch(let payment), .confirm(let payment),
                    .cancel(let payment):
                    asked.append(payment.id)
                case .refund, nil: break
                }
                _ = driver.resolve(id, answer, in: inventory, at: now)
            }
        }
        return asked
    }

    @Test mutating func fewPaymentsAreRetriedUntilTheProviderAnswers() {
        let payments = inventory.openPayments().map(\.id)
        #expect(payments.count == 1_000)
        for payment in payments { driver.drive(.payment(payment), at: now) }
        let silence = ProviderResult.unknown(reason: "silence")
        #expect(Set(run(for: .seconds(1), silence)).count == 1_000)
        let retries = run(for: .seconds(60), silence).count
        #expect(1_000...2_500 ~= retries, "\(retries) calls in a minute")
        // The provider's first answer lets all payments continue.
        #expect(Set(run(for: .seconds(3), .absent)).count == 1_000)
    }
}
