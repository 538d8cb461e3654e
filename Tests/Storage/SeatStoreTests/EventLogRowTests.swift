import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Test func eventLogRoundTrips() throws {
    let directory = try TemporaryDirectory()
    let store = try openShard(directory)
    let rows = LoggedAction.allCases.enumerated().map { index, action in
        var row = EventLogRow(eventNumber: 1, at: WallTime(5), owner: nil, action: action)
        row.number = UInt64(index + 1)
        guard index % 2 == 0 else { return row }
        row.owner = "globe\u{1F}ann"
        row.command = [0, 255]
        row.subject = "u-2"
        row.order = OrderID(group: .first, shard: sampleShard, bits: 4)
        row.seats = [SeatIndex(2)]
        return row
    }
    try store.write([delta(1) { $0.features.eventLogs.rows = rows }])
    try store.write([delta(2) { $0.features.eventLogs.forgotten = [(1, 2), (2, 99)] }])
    #expect(store.format == 13)
    let image = try openShard(directory, mode: .existing).load()
    #expect(image.features.eventLogs == Array(rows.dropFirst(2)))
}

@Test func droppedLogEntryTakesItsAddedFieldsAlong() throws {
    let directory = try TemporaryDirectory()
    let store = try openShard(directory)
    let rows = (1...3).map { (number: UInt64) in
        var row = EventLogRow(eventNumber: 1, at: WallTime(5), owner: nil, action: .eventChanged)
        (row.number, row.setsOnlyPrices) = (number, true)
        return row
    }
    try store.write([delta(1) { $0.features.eventLogs.rows = rows }])
    try store.write([delta(2) { $0.features.eventLogs.dropped = [(1, 2)] }])
    #expect(
        try openShard(directory, mode: .existing).load().features.eventLogs == [rows[0], rows[2]])
}
