import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

/// A log belongs to one incarnation of one node of one group of one cluster.
struct IdentityTests {
    typealias Fixture = LogFixture

    @Test func anotherNodesLogIsRefusedWithTheDifference() throws {
        let disk = try Fixture.disk()
        var other = Fixture.identity
        other.cluster = ClusterID(0xC2)
        expect(.wrongCluster(Fixture.identity.cluster), opening: disk, as: other)
        other = Fixture.identity
        other.group = GroupID(1)
        expect(.wrongGroup(.first), opening: disk, as: other)
        other = Fixture.identity
        other.node = NodeID(2)
        expect(.wrongNode(NodeID(1)), opening: disk, as: other)
    }

    /// A wiped node gets a new identity. It must not use an old log, and an old node must not use
    /// the new log.
    @Test func theLogOfAnEarlierIncarnationIsRefused() throws {
        var later = Fixture.identity
        later.incarnation = Incarnation(78)
        expect(.wrongIncarnation(Incarnation(77)), opening: try Fixture.disk(), as: later)
    }

    /// A lost log must not become an empty one, or the node would vote again.
    @Test func aMissingLogIsNotAnEmptyOne() throws {
        var disk = try Fixture.disk()
        try disk.remove(Fixture.path(ofSegment: 1))
        expect(.missing, opening: disk, as: Fixture.identity)
        var never = SimulatedDisk()
        try never.makeDirectory(Fixture.directory)
        expect(.missing, opening: never, as: Fixture.identity)
    }

    @Test func aLogIsCreatedOnce() throws {
        var disk = try Fixture.disk()
        #expect(throws: WALError.exists) {
            try Fixture.Log.create(
                disk: &disk, directory: Fixture.directory, identity: Fixture.identity)
        }
    }

    @Test func aLaterFormatIsRefusedByItsNumber() throws {
        var disk = try Fixture.disk()
        let path = Fixture.path(ofSegment: 1)
        var header = Array((disk.contents(of: path) ?? []).prefix(512))
        header[8] = 2
        var writer = ByteWriter(appendingTo: header)
        writer.patch(u32: CRC32C.checksum(header[..<508]), at: 508)
        try disk.write(try disk.open(path, mode: .existing), at: 0, writer.bytes)
        expect(
            .unsupportedFormat(SegmentNumber(1), version: 2), opening: disk, as: Fixture.identity)
    }

    @Test(
        arguments: [
            (.header, "the file's header can't be read"),
            (.record, "a synced record can't be read"),
            (.previousSegmentMissing, "the previous file is missing"),
            (.wrongEnd, "the last records don't match the next file"),
            (.disorder, "a record can't follow the records before it"),
            (.committedEntryMissing(LogIndex(9)), "the committed entry 9 is missing"),
            (
                .uncommittedEntryMissing(LogIndex(9)),
                "entry 9 is missing, and the log begins after it"
            ),
        ] as [(LogDamage, String)])
    func logDamageHasAReadableMessage(_ damage: LogDamage, _ message: String) {
        #expect(
            WALError.damaged(SegmentNumber(7), offset: 520, damage).description
                == "00000000000000000007.wal is damaged at byte 520: \(message)")
    }

    @Test(
        arguments: [
            (
                .disk(DiskError(operation: "fsync", path: "/wal/1.wal", errno: 5)),
                "fsync /wal/1.wal: Input/output error; the disk is failing (errno 5)"
            ),
            (.missing, "the log is missing"),
            (
                .wrongCluster(ClusterID(0xC1)),
                "this is the log of cluster 000000000000000000000000000000c1"
            ),
            (.wrongGroup(GroupID(3)), "this is the log of group 3"),
            (.wrongNode(NodeID(7)), "this is the log of node 7"),
            (
                .wrongIncarnation(Incarnation(255)),
                "this is the log of an earlier incarnation of this node, ff"
            ),
            (
                .compacted(LogPosition(term: Term(2), index: LogIndex(5))),
                "the log begins after entry 5"
            ),
        ] as [(WALError, String)])
    func logErrorsSayWhatToDo(_ error: WALError, _ message: String) {
        #expect(error.description == message)
    }

    private func expect(
        _ error: WALError, opening disk: SimulatedDisk, as identity: NodeIdentity
    ) {
        var disk = disk
        #expect(throws: error) {
            try Fixture.Log.open(
                disk: &disk, directory: Fixture.directory, identity: identity,
                options: Fixture.options, committed: .zero)
        }
    }
}
