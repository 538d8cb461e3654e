import Primitives

/// What `holdfast offsite` knows about the files on its remote storage. This is only a cache that
/// saves requests. If it is lost, the next run lists the remote.
///
/// An *original* is a file in the local backup folder. A *history* identifies a cluster from its
/// founding or a restore until the next restore.
struct OffsiteMemory {
    /// A file at the remote.
    struct Copy: Equatable {
        static let unknownHistory = "unknown"

        var bytes: Int
        /// When the original was written. Nil until that is known.
        var time: WallTime?
        /// The size of the original, which differs if that was damaged after it was sent.
        var originalBytes = 0
        /// Names recur after a restore, so a name means something only within its history.
        var history = Copy.unknownHistory
        /// Nil until this program has sent the file, or read it back.
        var checksum: String?
    }

    let remote: String
    /// The history of the folder when the remote was listed.
    var history = Copy.unknownHistory
    /// When the remote was last listed. Here and in `erasedAt`, zero makes the work due at once.
    var listedAt = WallTime.zero
    /// When the old versions of deleted files, which some storage only hides, were last erased.
    var erasedAt = WallTime.zero
    /// The remote has every file that was closed before this time.
    var completeAt = WallTime.zero
    /// Each run reads a few files back, in the order of their names. This is the last of them.
    var lastChecked = "0"
    /// The files in `now`, by name.
    var current: [String: Copy] = [:]
    /// The files below `removed`, by path, with the times of their originals if those are known.
    var removed: [String: WallTime?] = [:]
}

/// The stored form is lines of fields with tabs between them, and a checksum as the last line.
extension OffsiteMemory {
    private static let format = "holdfast offsite 1"

    var encoded: [UInt8] {
        func text(_ time: WallTime?) -> String { time.map { "\($0.rawValue)" } ?? "-" }
        let times = [listedAt, erasedAt, completeAt].map(text)
        let rows =
            [[Self.format, Self.digest(Array(remote.utf8)), history, lastChecked] + times]
            + current.map { name, copy in
                [name, text(copy.time), "\(copy.bytes)", "\(copy.originalBytes)", copy.history]
                    + [copy.checksum ?? "-"]
            } + removed.map { [$0.key, text($0.value)] }
        let body = Array(rows.map { $0.joined(separator: "\t") + "\n" }.joined().utf8)
        return body + Self.digest(body).utf8
    }

    /// Nil if the bytes are damaged, or about another remote.
    init?(_ bytes: [UInt8], of remote: String) {
        func time(_ text: String) -> WallTime? { Int64(text).map { WallTime($0) } }
        guard let end = bytes.lastIndex(of: 0x0A),
            bytes[(end + 1)...].elementsEqual(Self.digest(Array(bytes[...end])).utf8)
        else { return nil }
        let rows = bytes[..<end].split(separator: 0x0A).map { line in
            line.split(separator: 0x09).map { String(decoding: $0, as: UTF8.self) }
        }
        guard let head = rows.first, head.count == 7,
            head.starts(with: [Self.format, Self.digest(Array(remote.utf8))])
        else { return nil }
        self.init(
            remote: remote, history: head[2], listedAt: time(head[4]) ?? .zero,
            erasedAt: time(head[5]) ?? .zero, completeAt: time(head[6]) ?? .zero,
            lastChecked: head[3])
        for row in rows.dropFirst() {
            // A row with two fields is a file in `removed`, and one with six is a file in `now`.
            if row.count == 2 { removed[row[0]] = .some(time(row[1])) }
            guard row.count == 6, let bytes = Int(row[2]), let originalBytes = Int(row[3])
            else { continue }
            current[row[0]] = Copy(
                bytes: bytes, time: time(row[1]), originalBytes: originalBytes, history: row[4],
                checksum: row[5] == "-" ? nil : row[5])
        }
    }

    private static func digest(_ bytes: [UInt8]) -> String { Hex.encode(SHA256.first128(bytes)) }
}
