import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

private func prepared(_ directory: TemporaryDirectory) throws -> ShardStore {
    let store = try openShard(directory)
    try store.write([delta(1) { $0.events = [event(1, seats: 10)] }])
    return store
}

@Suite struct HoldWriteTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    @Test func holdReleasedInTheSameBatchIsStored() throws {
        let store = try prepared(directory)
        var released = hold(1, seats: [1], status: .released)
        released.endedAt = WallTime(1_795_343_400_200)
        try store.write([
            delta(2) {
                $0.holds = [hold(1, seats: [1])]
                $0.seats = [change(1, .initial, SeatImage(.held, 1, hold: 1))]
            },
            delta(3) {
                $0.holds = [released]
                $0.seats = [change(1, SeatImage(.held, 1, hold: 1), SeatImage(.available, 2))]
            },
        ])
        let image = try store.load()
        #expect(image.holds == [released])
        #expect(image.seats[0].images[1] == SeatImage(.available, 2))
    }

    @Test func everyHoldFieldRoundTrips() throws {
        let store = try prepared(directory)
        var rich = hold(2, seats: [5, 1, 9], status: .booked)
        rich.user = "Ünïcode \"quoted\" 'user'"
        rich.key = "two\nlines, one \\"
        rich.seats = [SeatIndex(9), SeatIndex(5)]
        rich.requestedTTLSeconds = 300
        rich.extensions = 1
        rich.orderNumber = 12
        rich.amendments = [
            AmendmentRecord(keyHash: .max, bodyHash: 0),
            AmendmentRecord(keyHash: 1, bodyHash: 1 << 127),
        ]
        var emptied = hold(3, seats: [2], status: .expired)
        emptied.seats = []
        emptied.endedAt = WallTime(1_795_344_000_123)
        try store.write([delta(2) { $0.holds = [rich, emptied] }])
        #expect(try store.load().holds == [rich, emptied])
    }

    @Test func forgottenHoldIsDeleted() throws {
        let store = try prepared(directory)
        try store.write([delta(2) { $0.holds = [hold(1, seats: [1]), hold(2, seats: [2])] }])
        try store.write([
            delta(3) {
                $0.holds = [hold(1, seats: [1], status: .expired)]
                $0.forgottenHolds = [1]
            }
        ])
        #expect(try store.load().holds.map(\.number) == [2])
    }

    @Test func forgettingAMissingHoldIsADisagreement() throws {
        let store = try prepared(directory)
        let fact = disagreement { () throws(StoreError) in
            try store.write([delta(2) { $0.forgottenHolds = [4] }])
        }
        #expect(fact == .missingRow(table: "holds", number: 4))
    }

    @Test func changingAHoldsIDIsADisagreement() throws {
        let store = try prepared(directory)
        try store.write([delta(2) { $0.holds = [hold(1, seats: [1])] }])
        var other = hold(1, seats: [1])
        other.id = HoldID(beside: other.id, bits: 99)
        let fact = disagreement { () throws(StoreError) in
            try store.write([delta(3) { $0.holds = [other] }])
        }
        #expect(fact == .otherRow(table: "holds", number: 1))
    }

    /// The hold with the later number is either in the same block or in another one.
    @Test(arguments: [2, 17] as [UInt64])
    func rewritingAForgottenHoldIsADisagreement(later: UInt64) throws {
        let store = try prepared(directory)
        try store.write([delta(2) { $0.holds = [hold(1, seats: [1]), hold(later, seats: [2])] }])
        try store.write([delta(3) { $0.forgottenHolds = [1] }])
        let fact = disagreement { () throws(StoreError) in
            try store.write([delta(4) { $0.holds = [hold(1, seats: [1], status: .expired)] }])
        }
        #expect(fact == .otherRow(table: "holds", number: 1))
    }

    @Test func consecutiveHoldsShareABlock() throws {
        var store = try prepared(directory)
        let shell = try SQLShell(directory.file("shard.sqlite"))
        try store.write([delta(2) { $0.holds = (1...16).map { hold($0, seats: [1]) } }])
        #expect(try shell.rows("SELECT first_hold_no FROM hold_blocks") == ["0", "16"])
        try store.write([delta(3) { $0.forgottenHolds = (1...16).reversed() }])
        #expect(try shell.rows("SELECT first_hold_no FROM hold_blocks") == [])
        store = try openShard(directory, mode: .existing)
        try store.write([delta(4) { $0.holds = [hold(17, seats: [1]), hold(18, seats: [2])] }])
        try store.write([
            delta(5) {
                $0.holds = [hold(32, seats: [3])]
                $0.forgottenHolds = [17]
            }
        ])
        #expect(try store.load().holds == [hold(18, seats: [2]), hold(32, seats: [3])])
    }

    /// The buffer for their text is large enough for any hold.
    @Test(arguments: [[], [.max, 0, .max]] as [[UInt32]])
    func holdWithExtremeValuesRoundTrips(seats: [UInt32]) throws {
        let store = try prepared(directory)
        var extreme = hold(.max >> 1, event: .max, seats: [UInt32](repeating: .max, count: 10))
        extreme.seats = seats.map { SeatIndex($0) }
        extreme.user = String(repeating: "\"", count: 200)
        extreme.key = String(repeating: "\u{1}", count: 200)
        extreme.status = .paymentPending
        extreme.createdAt = WallTime(.min)
        extreme.expiresAt = WallTime(.max)
        extreme.endedAt = WallTime(.min)
        extreme.amount = .min
        extreme.extensions = .max
        extreme.orderNumber = .max >> 1
        extreme.requestedTTLSeconds = .max - 1
        extreme.amendments = [AmendmentRecord](
            repeating: AmendmentRecord(keyHash: .max, bodyHash: .max), count: 16)
        try store.write([delta(2) { $0.holds = [extreme] }])
        #expect(try store.load().holds == [extreme])
    }
}

@Suite struct ShardProgressTests {
    @Test func emptyDeltaAdvancesProgress() throws {
        let directory = try TemporaryDirectory()
        let store = try prepared(directory)
        let stamp = delta(9)
        try store.write([delta(5), stamp])
        let image = try store.load()
        #expect(image.appliedIndex == stamp.appliedIndex)
        #expect(image.clock == stamp.clock)
        #expect(image.digest == stamp.digest)
        #expect(store.appliedIndex == stamp.appliedIndex)
    }

    @Test func progressSurvivesReopening() throws {
        let directory = try TemporaryDirectory()
        do { try prepared(directory).write([delta(7)]) }
        let store = try openShard(directory, mode: .existing)
        #expect(store.appliedIndex == LogIndex(7))
        #expect(store.durableIndex == .zero)
        try store.write([delta(8)])
        #expect(try store.load().appliedIndex == LogIndex(8))
    }

    @Test func progressChangedByAnotherProcessIsADisagreement() throws {
        let directory = try TemporaryDirectory()
        let store = try prepared(directory)
        try SQLShell(directory.file("shard.sqlite")).run("UPDATE meta SET applied_index = 2")
        let fact = disagreement { () throws(StoreError) in try store.write([delta(3)]) }
        #expect(fact == .otherWriter)
    }

    @Test func emptyBatchKeepsProgress() throws {
        let directory = try TemporaryDirectory()
        let store = try prepared(directory)
        try store.write([])
        #expect(store.appliedIndex == LogIndex(1))
    }

    @Test func progressThatGoesBackwardsTraps() async {
        await #expect(processExitsWith: .failure) {
            try prepared(try TemporaryDirectory()).write([delta(1)])
        }
        await #expect(processExitsWith: .failure) {
            try prepared(try TemporaryDirectory()).write([delta(3), delta(2)])
        }
    }

    @Test func rowsOfAnotherShardTrap() async {
        await #expect(processExitsWith: .failure) {
            try prepared(try TemporaryDirectory()).write([delta(2, shard: ShardID(4))])
        }
        await #expect(processExitsWith: .failure) {
            try prepared(try TemporaryDirectory()).write([
                delta(2) {
                    $0.webhooks = [
                        WebhookRow(
                            content: KeepWebhook(provider: "p", bodyHash: 1, body: []),
                            receivedAt: .zero)
                    ]
                }
            ])
        }
    }
}
