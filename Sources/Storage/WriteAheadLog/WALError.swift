package import Primitives
package import Raft

/// Why the Raft log on disk (the write-ahead log) can't be opened, written or read. Its files are
/// called segments.
package enum WALError: Error, Hashable, Sendable {
    /// The disk failed. After a failed write or sync nothing is known about what the file holds
    /// (Rebello et al., ATC 2020). The process must end, and the next startup reads what is on the
    /// disk.
    case disk(DiskError)
    /// The disk is full, or refused for another temporary reason. Nothing is lost, so repeat the
    /// call.
    case refused(DiskError)
    /// An earlier write or sync failed, so the log accepts no more calls.
    case stopped(DiskError)
    /// The disk can't read a part of this segment.
    case unreadable(SegmentNumber, DiskError)
    /// The directory holds no log: it was never initialised, or it was wiped.
    case missing
    /// `create` found a log.
    case exists
    /// Something that was synced is lost. The node must not vote before it is repaired from a peer,
    /// because it may have forgotten its vote, or entries that it acknowledged.
    case damaged(SegmentNumber, offset: Int, LogDamage)
    /// A newer version wrote it.
    case unsupportedFormat(SegmentNumber, version: UInt32)
    case wrongCluster(ClusterID)
    case wrongGroup(GroupID)
    case wrongNode(NodeID)
    /// The log of another incarnation of this node.
    case wrongIncarnation(Incarnation)
    /// Entries up to here were removed by compaction. A peer that lacks them needs a snapshot.
    case compacted(LogPosition)
}

/// The kind of damage in a log.
package enum LogDamage: Hashable, Sendable {
    /// The header, written and synced before its file got its name, can't be read.
    case header
    /// A record can't be read although a later record or segment states that it was synced.
    case record
    /// The segment before this one is missing.
    case previousSegmentMissing
    /// This segment is missing, and so are all later ones.
    case newestSegmentMissing
    /// The segment's records are valid, but the next segment's header expects different ones.
    case wrongEnd
    /// A valid record can't follow the records before it. This is a bug in the program.
    case disorder
    /// The log ends before an entry that is known to be committed.
    case committedEntryMissing(LogIndex)
    /// The log begins too late. It lacks the entry after the last one that is known to be
    /// committed.
    case uncommittedEntryMissing(LogIndex)
}

extension WALError {
    /// The segment that is damaged or can't be read, if the error is about one.
    package var segment: SegmentNumber? {
        switch self {
        case .damaged(let segment, _, _), .unreadable(let segment, _): segment
        case .disk, .refused, .stopped, .missing, .exists, .unsupportedFormat, .wrongCluster,
            .wrongGroup, .wrongNode, .wrongIncarnation, .compacted:
            nil
        }
    }
}

extension WALError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .disk(let error), .refused(let error), .unreadable(_, let error): "\(error)"
        case .stopped(let error): "stopped after \(error)"
        case .missing: "the log is missing"
        case .exists: "a log already exists"
        case .damaged(let segment, _, .newestSegmentMissing):
            "\(segment.fileName) is missing, with the log's last entries"
        case .damaged(let segment, let offset, let damage):
            "\(segment.fileName) is damaged at byte \(offset): \(damage)"
        case .unsupportedFormat(let segment, let version):
            "\(segment.fileName) has format \(version) of a newer version; use that "
                + "version"
        case .wrongCluster(let cluster): "this is the log of cluster \(cluster.hex)"
        case .wrongGroup(let group): "this is the log of group \(group.rawValue)"
        case .wrongNode(let node): "this is the log of node \(node)"
        case .wrongIncarnation(let incarnation):
            "this is the log of an earlier incarnation of this node, "
                + "\(String(incarnation.rawValue, radix: 16))"
        case .compacted(let base): "the log begins after entry \(base.index.rawValue)"
        }
    }
}

extension LogDamage: CustomStringConvertible {
    package var description: String {
        switch self {
        case .header: "the file's header can't be read"
        case .record: "a synced record can't be read"
        case .previousSegmentMissing: "the previous file is missing"
        case .newestSegmentMissing: "the file is missing"
        case .wrongEnd: "the last records don't match the next file"
        case .disorder: "a record can't follow the records before it"
        case .committedEntryMissing(let index):
            "the committed entry \(index.rawValue) is missing"
        case .uncommittedEntryMissing(let index):
            "entry \(index.rawValue) is missing, and the log begins after it"
        }
    }
}
