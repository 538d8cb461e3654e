package import Inventory
package import Primitives
package import Raft

/// Identifies a Raft log by its cluster and its history, which is the cluster's life since it was
/// founded or restored. A cluster that is founded again may keep its id, but has another history.
package struct LogSource: Hashable, Sendable {
    package var cluster: ClusterID
    package var history: HistoryID

    package init(cluster: ClusterID, history: HistoryID) {
        self.cluster = cluster
        self.history = history
    }
}

/// Consecutive committed entries: a file in a backup folder, or the body of `GET /cluster/log`.
///
/// | | |
/// |---|---|
/// | head | `HFBACKUP`, format u8, cluster u128, history u32, first index u64, CRC-32C u32 |
/// | each entry | index u64, term u64, kind u8, length u32, CRC-32C u32; data, its CRC-32C, LF |
/// | end | `HFCLOSED`, in format 2, once the file is closed |
///
/// Files have format 2, so that a copy shows whether it is whole. HTTP bodies have format 1. An
/// entry's checksums begin with the history, so that another cluster's bytes don't pass.
package struct LogFile {
    package enum Ending: Hashable, Sendable {
        /// The bytes end with a whole entry.
        case complete
        /// They end with `closing`.
        case closed
        /// The last write was cut short, or is still being copied.
        case torn
        case damaged
    }

    package let source: LogSource
    package let first: LogIndex
    /// Whether the file has format 2, and so is complete only if it ends with `closing`.
    let needsClosing: Bool
    /// The entries before the first one that can't be read.
    package private(set) var entries: [Entry] = []
    package private(set) var ending = Ending.complete

    package static let headBytes = 41
    /// A writer begins the next file once a file has this size. Readers hold a file in memory.
    package static let fullBytes = 2 << 20
    /// The largest file that is read. Writers of format 1 began the next file at half of this size.
    static let bytesMax = 32 << 20
    package static let closing = Array("HFCLOSED".utf8)
    private static let magic = Array("HFBACKUP".utf8)
    private static let entryHeadBytes = 25
    /// After an entry's data: its checksum and a line feed.
    private static let entryTrailerBytes = 5
    /// A disk may leave anything in the sector that it was writing when it lost power.
    private static let sectorBytes = 512
    private static let lineFeed: UInt8 = 0x0A
    /// Indexes and terms above this can't be real, and would overflow later.
    private static let numberMax = UInt64(1) << 62

    /// The index after the last entry.
    package var next: LogIndex { first.advanced(by: entries.count) }

    /// Returns nil unless the bytes begin with a head of this format.
    package init?(_ bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        guard (try? reader.raw(count: Self.magic.count)) == Self.magic,
            let format = try? reader.u8(), 1...2 ~= format,
            let cluster = try? reader.u128(), let history = try? reader.u32(),
            let first = try? reader.u64(), 1...Self.numberMax ~= first,
            (try? reader.u32()) == CRC32C.checksum(bytes.prefix(Self.headBytes - 4))
        else { return nil }
        source = LogSource(cluster: ClusterID(cluster), history: HistoryID(history))
        self.first = LogIndex(first)
        needsClosing = format == 2
        var offset = Self.headBytes
        while offset < bytes.count {
            guard let (entry, end) = entry(in: bytes, at: offset), entry.index == next else {
                let isClosed = bytes[offset...].elementsEqual(Self.closing)
                if isClosed {
                    ending = .closed
                } else {
                    ending = isTorn(bytes, at: offset) ? .torn : .damaged
                }
                return
            }
            entries.append(entry)
            offset = end
        }
    }

    /// Parses an entry's head. Returns the entry without its data, and the byte range of its data.
    private func head(in bytes: [UInt8], at offset: Int) -> (entry: Entry, data: Range<Int>)? {
        var reader = ByteReader(bytes, range: offset..<bytes.count)
        guard let index = try? reader.u64(), let term = try? reader.u64(), term <= Self.numberMax,
            let kind = (try? reader.u8()).flatMap({ EntryKind(rawValue: $0) }),
            let count = try? reader.u32(), count <= Entry.dataBytesMax,
            let checksum = try? reader.u32(),
            checksum == source.checksum(bytes[offset..<offset + Self.entryHeadBytes - 4])
        else { return nil }
        let start = offset + Self.entryHeadBytes
        let entry = Entry(index: LogIndex(index), term: Term(term), kind: kind, data: [])
        return (entry, start..<start + Int(count))
    }

    private func entry(in bytes: [UInt8], at offset: Int) -> (entry: Entry, end: Int)? {
        guard case (var entry, let data)? = head(in: bytes, at: offset),
            data.upperBound + Self.entryTrailerBytes <= bytes.count
        else { return nil }
        var reader = ByteReader(bytes, range: data.upperBound..<bytes.count)
        guard (try? reader.u32()) == source.checksum(bytes[data]),
            (try? reader.u8()) == Self.lineFeed
        else { return nil }
        entry.data = Array(bytes[data])
        return (entry, data.upperBound + Self.entryTrailerBytes)
    }

    /// Whether the bad record at `offset` is the last one, and was never written to its end. After
    /// a power failure, a file may end with zeros where its last write should be.
    private func isTorn(_ bytes: [UInt8], at offset: Int) -> Bool {
        let written = (bytes.lastIndex { $0 != 0 } ?? 0) + 1
        if let (_, data) = head(in: bytes, at: offset) {
            return written < data.upperBound + Self.entryTrailerBytes
        }
        // The head itself is unreadable. That is a torn write only if at most a sector follows,
        // with no valid head in it.
        return written - offset <= Self.sectorBytes
            && !(offset..<max(offset, written)).contains { head(in: bytes, at: $0) != nil }
    }

    /// The beginning of a file whose first entry will be `first`.
    package static func head(of source: LogSource, first: LogIndex, needsClosing: Bool = false)
        -> [UInt8]
    {
        var writer = ByteWriter(capacity: headBytes)
        writer.raw(magic)
        writer.u8(needsClosing ? 2 : 1)
        writer.u128(source.cluster.rawValue)
        writer.u32(source.history.rawValue)
        writer.u64(first.rawValue)
        writer.u32(CRC32C.checksum(writer.bytes))
        return writer.bytes
    }

    /// A checksum over entries, by which a node recognises a backup's last entries as its own.
    package static func checksum(of entries: [Entry]) -> UInt32 {
        var checksum = CRC32C()
        for entry in entries {
            checksum.update(Array("\(entry.term.rawValue) \(entry.kind.rawValue) ".utf8))
            checksum.update(entry.data)
        }
        return checksum.value
    }

    /// The bytes that add these entries to a file.
    package static func records(of entries: [Entry], from source: LogSource) -> [UInt8] {
        var writer = ByteWriter(capacity: entries.reduce(0) { $0 + $1.bytes })
        for entry in entries {
            writer.u64(entry.index.rawValue)
            writer.u64(entry.term.rawValue)
            writer.u8(entry.kind.rawValue)
            writer.u32(UInt32(entry.data.count))
            let checksum = source.checksum(writer.bytes.suffix(entryHeadBytes - 4))
            writer.u32(checksum)
            writer.raw(entry.data)
            writer.u32(source.checksum(entry.data[...]))
            writer.u8(lineFeed)
        }
        return writer.bytes
    }
}

extension LogSource {
    fileprivate func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 {
        var checksum = CRC32C(seed: history.rawValue)
        checksum.update(bytes)
        return checksum.value
    }
}
