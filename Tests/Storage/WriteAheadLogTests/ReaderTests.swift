import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

/// The log of a stopped node, read as its own recovery would, and left as it is.
struct ReaderTests {
    typealias Fixture = LogFixture

    private func log() throws -> Fixture.Log {
        var log = try Fixture.newLog()
        try log.commit(Fixture.write(1, term: 1, vote: 2, Fixture.entries(1...40, bytes: 100)))
        try log.commit(Fixture.write(2, term: 2, truncateFrom: 39, [Fixture.entry(39, term: 2)]))
        try log.appendIdleMark()
        return log
    }

    private func reader(
        _ disk: SimulatedDisk, _ identity: NodeIdentity? = Fixture.identity
    ) throws(WALError) -> LogReader<SimulatedDisk> {
        try LogReader(disk: disk, directory: Fixture.directory, identity: identity)
    }

    @Test(arguments: [nil, Fixture.identity])
    func readerReturnsEveryEntry(_ identity: NodeIdentity?) throws {
        var log = try log()
        var reader = try reader(log.disk, identity)
        #expect(reader.damage == nil && reader.tornBytes == 0)
        #expect(reader.last == log.last && reader.segmentCount == log.segmentCount)
        let entries = try reader.read(from: LogIndex(1), bytesMax: .max)
        #expect(try entries == log.allEntries())
    }

    @Test func readerRejectsAnotherNodesLog() throws {
        var other = Fixture.identity
        other.node = NodeID(9)
        let disk = try log().disk
        #expect(throws: WALError.wrongNode(NodeID(1))) { try reader(disk, other) }
    }

    /// Whichever bit is wrong, the reader has the entries before it, and says where the damage is.
    @Test func readerReturnsEntriesBeforeDamage() throws {
        var log = try log()
        let expected = try log.allEntries()
        let paths = try Fixture.segmentPaths(on: log.disk)
        #expect(paths.count > 2)
        for byte in stride(from: 700, to: log.segments[1].end, by: 61) {
            var disk = log.disk
            disk.flip(bit: byte * 8, of: paths[1])
            var reader = try reader(disk)
            guard case .damaged(let segment, let offset, _)? = reader.damage else {
                Issue.record("byte \(byte): \(String(describing: reader.damage))")
                return
            }
            #expect(segment == SegmentNumber(2) && offset <= byte)
            let entries = try reader.read(from: LogIndex(1), bytesMax: .max)
            #expect(entries.count >= log.segments[0].entries.count && entries.count < 39)
            #expect(entries == Array(expected.prefix(entries.count)))
        }
    }

    @Test func readerReturnsEntriesBeforeAMissingFile() throws {
        var disk = try log().disk
        try disk.remove(Fixture.path(ofSegment: 2))
        var reader = try reader(disk)
        #expect(
            reader.damage == .damaged(SegmentNumber(3), offset: 0, .previousSegmentMissing))
        #expect(try reader.read(from: LogIndex(1), bytesMax: .max).last?.index == reader.last.index)
    }

    /// A torn tail is not damage, and the reader leaves it in place.
    @Test func readerLeavesATornTailInPlace() throws {
        var log = try log()
        let before = log.last
        try log.commit(Fixture.write(3, [Fixture.entry(40, term: 2, bytes: 300)]))
        let newest = log.segments[log.segments.count - 1]
        var disk = log.disk
        disk.flip(bit: (newest.end - 16) * 8, of: Fixture.path(ofSegment: newest.number.rawValue))
        let bytes = disk.contents(of: Fixture.path(ofSegment: newest.number.rawValue))
        let reader = try reader(disk)
        #expect(reader.damage == nil && reader.tornBytes > 250 && reader.last == before)
        #expect(disk.contents(of: Fixture.path(ofSegment: newest.number.rawValue)) == bytes)
    }
}
