import Inventory
import Primitives
import Testing

extension DamagedImageTests {
    @Test func imageMissingAWaitingRoomRowIsRefused() {
        expectAllMissed(\.features.queues.rows)
        expectAllMissed(\.features.queues.places)
        expectAllMissed(\.features.queues.admissions)
    }

    @Test func imageWithDamagedWaitingRoomNumbersIsRefused() {
        let changes: [(inout ShardImage) -> Void] = [
            { $0.features.queues.rows[0].eventNumber = 0 },
            { $0.features.queues.rows[0].lobbyCount = .max },
            { $0.features.queues.rows[0].serving = .max },
            { $0.features.queues.places[0].place = .max },
            { $0.features.queues.admissions[0].last = .max },
            { $0.features.queues.admissions[0].first = .max },
            { $0.features.queues.admissions[0].ordered = [7] },
        ]
        for (index, change) in changes.enumerated() { #expect(isRefused(change), "\(index)") }
    }
}
