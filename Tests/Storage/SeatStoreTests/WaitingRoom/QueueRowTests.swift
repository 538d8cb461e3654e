import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Rows of format 10: waiting rooms.
@Suite struct QueueRowTests {
    private static func queue(_ event: UInt32, serving: UInt32 = 0) -> QueueRow {
        QueueRow(
            eventNumber: event, state: .paused, ratePerSecond: 50, activeMax: 9,
            sessionSeconds: 600,
            secret: event == 1 ? Digest256(high: 1, low: 2) : nil, lobbyCount: 3,
            drawnAt: event == 1 ? nil : WallTime(7), serving: serving, credit: 999,
            creditAt: WallTime(8))
    }

    private static func place(_ event: UInt32, _ place: UInt32) -> QueuePlaceRow {
        QueuePlaceRow(
            eventNumber: event, place: place, ticketBits: 7 << 32 | UInt128(place),
            user: .max - UInt128(place))
    }

    private static func admission(_ first: UInt32, _ last: UInt32, _ ordered: UInt32...)
        -> AdmissionRow
    {
        AdmissionRow(
            eventNumber: 1, first: first, last: last, until: WallTime(9), ordered: ordered)
    }

    /// A file that a change in the feed has converted to format 9.
    private static func store(_ directory: TemporaryDirectory) throws -> ShardStore {
        let store = try openShard(directory)
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 4), event(2, seats: 4)]
                $0.forgottenFeed = LogIndex(1)
            }
        ])
        #expect(store.format == 9)
        return store
    }

    @Test func waitingRoomsRoundTrip() throws {
        let directory = try TemporaryDirectory()
        let store = try Self.store(directory)
        // The two events' places are interleaved, and need more than one row in the file.
        let places = (0..<100).flatMap { [Self.place(2, $0), Self.place(1, $0)] }
        try store.write([
            delta(2) {
                $0.features.queues.rows = [Self.queue(1), Self.queue(2)]
                $0.features.queues.places = places
                $0.features.queues.admissions = [Self.admission(1, 5), Self.admission(6, 6)]
            },
            delta(3) {
                $0.features.queues.rows = [Self.queue(1, serving: 6)]
                $0.features.queues.places = [Self.place(1, 100)]
                $0.features.queues.admissions = [Self.admission(1, 5, 2, 3)]
            },
        ])
        #expect(store.format == 10)
        let image = try openShard(directory, mode: .existing).load()
        #expect(image.events.map(\.number) == [1, 2])
        #expect(image.retired.feed == LogIndex(1))
        #expect(image.features.queues.rows == [Self.queue(1, serving: 6), Self.queue(2)])
        #expect(image.features.queues.places.count == 201)
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(
            try shell.rows("SELECT event, state, serving, joined, active_max FROM queue_status")
                == ["Cup final 1|paused|6|101|9", "Cup final 2|paused|0|100|9"])
        #expect(
            image.features.queues.places[99...102] == [
                Self.place(1, 99), Self.place(1, 100), Self.place(2, 0), Self.place(2, 1),
            ])
        #expect(
            image.features.queues.admissions == [Self.admission(1, 5, 2, 3), Self.admission(6, 6)])
    }

    @Test func endedAdmissionsAndArchivedQueuesAreDeleted() throws {
        let directory = try TemporaryDirectory()
        let store = try Self.store(directory)
        try store.write([
            delta(2) {
                $0.features.queues.rows = [Self.queue(1), Self.queue(2)]
                $0.features.queues.places = [Self.place(1, 0), Self.place(2, 0)]
                $0.features.queues.admissions = [Self.admission(1, 5), Self.admission(6, 6)]
            },
            delta(3) { $0.features.queues.endedAdmissions = [(1, 5)] },
        ])
        #expect(try store.load().features.queues.admissions == [Self.admission(6, 6)])
        try store.write([
            delta(4) {
                $0.events = [event(1, seats: 4)]
                $0.events[0].archivedAt = WallTime(1)
            }
        ])
        let image = try store.load()
        #expect(image.features.queues.rows == [Self.queue(2)])
        #expect(image.features.queues.places == [Self.place(2, 0)])
        #expect(image.features.queues.admissions.isEmpty)
    }
}

/// Format 13 adds these fields to a waiting room.
@Test func turnsAndDrawsRoundTrip() throws {
    let directory = try TemporaryDirectory()
    let store = try openShard(directory)
    func row(_ event: UInt32, _ draw: EntryDraw?) -> QueueRow {
        QueueRow(
            eventNumber: event, state: .open, ratePerSecond: 50, activeMax: 0, sessionSeconds: 60,
            secret: nil, lobbyCount: 0, drawnAt: nil, serving: 0, credit: 0, creditAt: .zero,
            terms: QueueTerms(turnClock: TurnClock(time: WallTime(5), at: WallTime(9)), draw: draw))
    }
    var beacon = DrawBeacon(chain: "dice", round: 7)
    let named = row(2, EntryDraw(beacon: beacon))
    beacon.value = Digest256(high: 1, low: .max)
    let rows = [
        row(1, nil), row(2, EntryDraw(closedAt: WallTime(8), beacon: beacon)), row(3, EntryDraw()),
    ]
    try store.write([
        delta(1) {
            $0.events = (1...3).map { event($0, seats: 1) }
            $0.features.queues.rows = [rows[0], named, rows[2]]
        },
        delta(2) { $0.features.queues.rows = [rows[1]] },
    ])
    #expect(store.format == 13)
    #expect(try openShard(directory, mode: .existing).load().features.queues.rows == rows)
    try store.write([
        delta(3) {
            $0.events = [event(1, seats: 1)]
            $0.events[0].archivedAt = WallTime(1)
        }
    ])
    #expect(try store.load().features.queues.rows == Array(rows[1...]))
}
