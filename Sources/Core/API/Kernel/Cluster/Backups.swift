package import HTTPProtocol
package import Primitives

// The HTTP side of `GET /cluster/backup`, which downloads a backup, and of `GET /cluster/log`, with
// which `holdfast backup --follow` then copies the log's later entries.

/// The facts about a backup that its response's headers state.
package struct BackupView: Hashable, Sendable {
    package var bytes: Int
    /// The last entry of the log whose changes are in the backup.
    package var index: LogIndex
    /// Set if no leader could be asked. Entries up to here are known to be committed.
    package var committedIndex: LogIndex?
    /// How long before the request this node last knew that it had everything committed. Nil if it
    /// hasn't known that since it started.
    package var staleness: Milliseconds?
    package init(
        bytes: Int, index: LogIndex, committedIndex: LogIndex? = nil, staleness: Milliseconds?
    ) {
        self.bytes = bytes
        self.index = index
        self.committedIndex = committedIndex
        self.staleness = staleness
    }
}

/// A request for a page of the log. For example, a caller that has entries up to 120 sends
/// `after=120&entries=16&checksum=…`. The node checks that its own entries 105 to 120 have that
/// checksum, and answers with the entries from 121 on.
package struct LogQuery: Sendable {
    /// The page begins after this entry. If nil, it is empty and only says where the log ends.
    package var after: LogIndex?
    /// The last entry that the caller's backup can restore.
    package var saved: LogIndex?
    /// The history that the caller's entries belong to. A cluster gets a new history when it is
    /// founded or restored. A caller may leave out both this and `tail`.
    package var history: UInt32?
    /// The checksum of the caller's entries from `first` to `after`.
    package var tail: (first: LogIndex, checksum: UInt32)?

    package static let tailEntriesMax = 16
    static let uint32Values = 0...Int(UInt32.max)

    /// The allowed log indexes. JSON numbers are exact only up to 2^53 - 1.
    static let indexes = 0...(1 << 53 - 1)

    init(_ query: QueryParameters) throws(Problem) {
        after = try query.integer("after", Self.indexes).map { LogIndex(UInt64($0)) }
        saved = try query.integer("saved", Self.indexes).map { LogIndex(UInt64($0)) }
        history = try query.integer("history", Self.uint32Values).map { UInt32($0) }
        let count = UInt64(try query.integer("entries", 1...Self.tailEntriesMax) ?? 1)
        guard let checksum = try query.integer("checksum", Self.uint32Values) else { return }
        guard let after, after.rawValue >= count else {
            throw .invalid("after", "must be the last of the entries in the checksum")
        }
        tail = (LogIndex(after.rawValue - count + 1), UInt32(checksum))
    }
}

/// Why a node can't provide a backup now.
package enum BackupRefusal: Error, Hashable, Sendable {
    /// It is already sending as many backups as it may.
    case busy
    /// It is shutting down, or can't take another request.
    case unavailable
    /// It has not received the cluster's data yet.
    case nothingYet
    /// There is no space for the copy.
    case storageFull
    /// There is no memory to check or complete the copy.
    case memoryFull
    /// The files could not be copied. The node's log says why.
    case failed
    /// The caller has entries that this log doesn't have.
    case diverged
}

extension Incoming {
    /// The head of the answer to `GET /cluster/backup`. The archive follows.
    /// - Parameter view: nil for HEAD, which makes no copy.
    package func backup(_ view: BackupView?, of cluster: String) -> HTTPResponse {
        response(.ok) { headers in
            headers.add("Content-Type", "application/x-tar")
            headers.add("Cache-Control", "no-store")
            guard let view else { return }
            let name = "holdfast-\(cluster.prefix(8))-\(view.index.rawValue).tar"
            headers.add(
                "Content-Disposition",
                HTTPHeaderValue("attachment; filename=\"\(name)\"") ?? "attachment")
            if let index = view.committedIndex {
                headers.add("Holdfast-Committed-Index", HTTPHeaderValue(index.rawValue))
            }
            if let staleness = view.staleness {
                headers.add("Holdfast-Staleness-Ms", HTTPHeaderValue(staleness.rawValue))
            }
        }
    }

    /// The answer to `GET /cluster/log`.
    package func log(_ page: [UInt8], at now: WallTime) -> HTTPResponse {
        response(.ok, page) { headers in
            headers.add("Content-Type", "application/octet-stream")
            headers.add("Holdfast-Clock-Ms", HTTPHeaderValue(now.rawValue))
            headers.add("Cache-Control", "no-store")
        }
    }

    /// The answer if there is no backup.
    package func problemResponse(_ refusal: BackupRefusal) -> HTTPResponse {
        self.problemResponse(Problem(refusal))
    }
}

extension Problem {
    fileprivate init(_ refusal: BackupRefusal) {
        switch refusal {
        case .busy:
            self.init(
                .overloaded,
                "This node is already sending backups. Try another node, or retry later.")
            hint = .retryAfter(seconds: 60)
        case .unavailable:
            self.init(.overloaded, "This node can't start a backup right now. Try another node.")
            hint = .retryAfter(seconds: 5)
        case .nothingYet:
            self.init(.notReady, "This node has no data yet. Try another node.")
            hint = .retryAfter(seconds: 5)
        case .storageFull:
            self.init(
                .storageFull,
                "This node lacks the disk space to prepare a backup. Try another node.")
            hint = .retryAfter(seconds: 60)
        case .memoryFull:
            self.init(
                .memoryFull, "This node lacks the memory to prepare a backup. Try another node.")
            hint = .retryAfter(seconds: 60)
        case .diverged:
            self.init(.revisionMismatch, "Your last entries are not those of this log.")
        case .failed:
            self.init(
                .notReady, "This node failed to copy its files; see its log. Try another node.")
            hint = .retryAfter(seconds: 60)
        }
    }
}
