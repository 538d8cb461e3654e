import Inventory
import Primitives
import Testing

@testable import Inspection

/// Two nodes' waiting rooms are compared row by row.
@Test func differingPlacesAndAdmissionsAreNamed() {
    func image(_ fill: (inout QueueImage) -> Void) -> ShardImage {
        var image = ShardImage(
            shard: ShardID(3), appliedIndex: LogIndex(9), clock: .zero, digest: 0, checksum: 0)
        image.features.queues.rows = [
            QueueRow(
                eventNumber: 1, state: .open, ratePerSecond: 50, activeMax: 0, sessionSeconds: 600,
                secret: Digest256(high: 1, low: 2), lobbyCount: 0, drawnAt: nil, serving: 2,
                credit: 0, creditAt: .zero)
        ]
        image.features.queues.places = (0..<3).map {
            QueuePlaceRow(eventNumber: 1, place: $0, ticketBits: UInt128($0), user: 7)
        }
        image.features.queues.admissions = [
            AdmissionRow(eventNumber: 1, first: 1, last: 2, until: .zero, ordered: [])
        ]
        fill(&image.features.queues)
        return image
    }
    func differing(_ fill: (inout QueueImage) -> Void) -> [String] {
        ShardDifference(image { _ in }, image(fill), SeatNames(nil)).rows.map { "\($0.name)" }
    }
    #expect(differing { _ in } == [])
    let rows = differing {
        $0.rows[0].secret = nil
        $0.places.removeLast()
        $0.admissions[0].ordered = [2]
    }
    #expect(rows.count == 3)
    for (row, kind) in zip(rows, ["waiting room", "place", "admission"]) {
        #expect(row.contains(kind), "\(row)")
    }
}
