import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

/// Most types of rows have no added field yet, so these tests put one into the file by hand.
@Suite struct AddedFieldRowTests {
    private static let unknown = #"'{"later":1}'"#

    private func store(
        _ shard: ShardID, in directory: TemporaryDirectory, _ fill: (inout RowChanges) -> Void
    ) throws -> ShardStore {
        let steps = FileFormat.present.steps.map {
            FileFormat.Step(events: $0.events, system: $0.system) { _ in true }
        }
        let store = try ShardStore(
            path: directory.file("shard.sqlite"), shard: shard, identity: identity(),
            mode: .create, formats: FileFormat(steps: steps))
        try store.write([RowSample("", shard: shard, fill).delta])
        return store
    }

    @Test func unknownFieldOfASystemRowIsDamage() throws {
        let directory = try TemporaryDirectory()
        let store = try store(.system, in: directory) { $0.features.shops = [Shop(of: "globe")] }
        #expect(try store.load().features.shops == [Shop(of: "globe")])
        let shell = try SQLShell(directory.file("shard.sqlite"))
        _ = shell.run("INSERT INTO system_fields VALUES ('shops', 'globe', \(Self.unknown))")
        let error = try #require(throws: StoreError.self) { try store.load() }
        #expect(error.description.contains("later of row globe in shops"))
    }

    @Test func archivingDeletesOnlyThatEventsAddedFields() throws {
        let directory = try TemporaryDirectory()
        let store = try store(sampleShard, in: directory) {
            $0.events = [event(1, seats: 4), event(2, seats: 4)]
            $0.features.allotments.rows = [1, 2].map {
                AllotmentRow(eventNumber: $0, number: 1, name: "a")
            }
        }
        let shell = try SQLShell(directory.file("shard.sqlite"))
        let keys = [1, 2].map { $0 << 32 | 1 }
        for key in keys {
            _ = shell.run("INSERT INTO added_fields VALUES ('allotments', \(key), \(Self.unknown))")
        }
        var archived = event(1, seats: 4)
        archived.archivedAt = WallTime(5)
        try store.write([delta(2) { $0.events = [archived] }])
        let error = try #require(throws: StoreError.self) { try store.load() }
        #expect(error.description.contains("later of row \(keys[1]) in allotments"))
    }
}
