package import HTTPProtocol
package import Primitives
package import Raft
import SeatStore

/// Lists a snapshot's contents. It is stored as `manifest` beside the shards' files, in a
/// snapshot's folder or a backup's archive.
package struct SnapshotManifest: Hashable, Sendable {
    /// A shard's file.
    package struct File: Hashable, Sendable {
        package var shard: ShardID
        package var bytes: Int
        /// CRC-32C of the whole file.
        package var checksum: UInt32
        package var name: String { "\(shard.name).sqlite" }
    }

    static let fileName = "manifest"
    /// The manifest formats that this version reads. A manifest's format number is that of the
    /// shards' files minus 4 (8 becomes 4, for example), so a version that can't read the files
    /// also rejects the manifest.
    private static let formats =
        Int64(FileFormat.released - 4)...Int64(FileFormat.present.number - 4)

    /// Keeps sums of sizes from overflowing, whatever a manifest says.
    private static let fileBytesMax = 1 << 50

    private var format: Int64
    package var cluster: ClusterID
    /// The last entry whose changes every file has.
    package var position: LogPosition
    /// The log's time at that position.
    package var clock: WallTime
    /// The state's digest at that position, equal on all nodes.
    var digest: UInt64
    /// The inventory shards in order, then the system shard.
    package var files: [File]

    /// - Parameter fileFormat: the highest format among the files.
    init(
        cluster: ClusterID, position: LogPosition, clock: WallTime, digest: UInt64, files: [File],
        fileFormat: Int = FileFormat.released
    ) {
        format = Int64(fileFormat - 4)
        self.cluster = cluster
        self.position = position
        self.clock = clock
        self.digest = digest
        self.files = files
    }

    /// Returns nil unless the bytes were written by `text`.
    package init?(_ bytes: [UInt8]) {
        guard let value = try? JSONValue(parsing: bytes),
            let format = value["format"]?.integer, Self.formats.contains(format),
            let cluster = value["cluster_id"]?.text.flatMap({ UInt128($0, radix: 16) }),
            let term = value["term"]?.integer.flatMap({ UInt64(exactly: $0) }),
            let index = value["index"]?.integer.flatMap({ UInt64(exactly: $0) }),
            let clock = value["clock_ms"]?.integer.map({ WallTime($0) }),
            WallTime.rfc3339Range.contains(clock),
            let digest = value["digest"]?.text.flatMap({ UInt64($0, radix: 16) }),
            case .array(let elements)? = value["files"], (2...65).contains(elements.count)
        else { return nil }
        self.format = format
        self.cluster = ClusterID(cluster)
        position = LogPosition(term: Term(term), index: LogIndex(index))
        self.clock = clock
        self.digest = digest
        files = []
        for (fileIndex, element) in elements.enumerated() {
            let isLast = fileIndex == elements.count - 1
            guard let bytes = element["bytes"]?.integer.flatMap({ Int(exactly: $0) }),
                (1...Self.fileBytesMax).contains(bytes),
                let checksum = element["crc32c"]?.text.flatMap({ UInt32($0, radix: 16) })
            else { return nil }
            let shard = isLast ? ShardID.system : ShardID(UInt8(fileIndex))
            files.append(File(shard: shard, bytes: bytes, checksum: checksum))
        }
        // Encoding the value again must give the same bytes, which also verifies the checksum.
        guard text == bytes else { return nil }
    }

    /// Whether a later version wrote these bytes. The checksum, which ends every manifest, tells
    /// that from a damaged format number.
    static func isNewer(_ bytes: [UInt8]) -> Bool {
        guard let value = try? JSONValue(parsing: bytes), let checksum = value["crc32c"]?.text,
            value["format"]?.integer ?? 0 > formats.upperBound
        else { return false }
        let rest = bytes.dropLast("\"\(checksum)\"}\n".utf8.count) + "null}\n".utf8
        return Hex.encode(CRC32C.checksum(Array(rest))) == checksum
    }

    /// The file's bytes. A reader compares what it read with these, which verifies the checksum.
    package var text: [UInt8] { text(checksum: CRC32C.checksum(text(checksum: nil))) }

    private func text(checksum: UInt32?) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { object in
            object.field("format", format)
            object.field("cluster_id", cluster.hex)
            object.field("term", Int64(position.term.rawValue))
            object.field("index", Int64(position.index.rawValue))
            object.field("clock_ms", clock.rawValue)
            object.field("digest", Hex.encode(digest))
            object.array("files") { list in
                for file in files {
                    list.object { entry in
                        entry.field("name", file.name)
                        entry.field("bytes", file.bytes)
                        entry.field("crc32c", Hex.encode(file.checksum))
                    }
                }
            }
            object.field("crc32c", checksum.map { Hex.encode($0) })
        }
        return bytes + [UInt8(ascii: "\n")]
    }

    /// For people: the cluster, the last entry and its time.
    package var summary: String {
        "cluster \(cluster.hex) up to \(LogMoment(position: position, time: clock))"
    }

    /// For people: the caveat for a backup that was taken without a leader.
    /// - Parameter committed: the last entry that was known to be committed.
    package func caveat(committed: LogIndex) -> String {
        "\(LogReach(complete: committed, committed: committed, last: position.index))"
    }

    /// Matches `state_digest` in `GET /cluster/status`.
    package func writeDigest(to object: inout JSONObjectWriter) {
        object.field("index", position.index.rawValue)
        object.field("value", Hex.encode(digest))
    }

    /// The number of inventory shards, which excludes the system shard.
    var shardCount: Int { files.count - 1 }
    /// The total size of the files.
    package var bytes: Int { files.reduce(0) { $0 + $1.bytes } }
}
