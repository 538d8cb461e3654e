/// The layout of a node's data directory.
///
/// | | |
/// |---|---|
/// | `identity` | the directory's node; written last, so it implies the rest |
/// | `wal/`, `shards/` | the log's segments, and a SQLite file for each shard |
/// | `snapshots/`, `incoming/` | snapshots for other nodes, and from another node |
/// | `lock` | held by the process that uses the directory |
/// | `voters` | the voters when the node last ran |
/// | `distrusted`, `disowned` | markers: see below |
/// | `new-cluster` | a node that waits for a cluster was told to found one |
/// | `restored` | which backup the node began with, and whether its events were paused |
/// | `trapped` | the entry at which the node trapped |
/// | `dev-clock` | `holdfast dev` made the directory; the seconds that its clock is ahead |
/// | `damaged/` | what `Repair` has set aside |
/// | `identity.initialising`, `identity.restoring` | the node is being created, or restored |
/// | `identity.after.…` | it is being repaired |
package struct DirectoryLayout: Hashable, Sendable {
    package let path: String

    package init(_ path: String) { self.path = path }

    /// Present if the node has found that its files can't be trusted. The next start treats them as
    /// damaged.
    package static let distrustedName = "distrusted"
    /// Present if the cluster has a different log. No start uses the files.
    package static let disownedName = "disowned"
    /// Present if `holdfast dev` made the directory. No other node starts in it.
    package static let devClockName = "dev-clock"
    static let newClusterName = "new-cluster"
    static let identityName = NodeConfiguration.identityFileName
    static let votersName = "voters"
    static let restoredName = "restored"
    static let trappedName = "trapped"
    /// While this file is in `incomingDirectory`, log and shards are being replaced.
    static let installationPlanName = "plan"
    static let repairName = "repair"

    package var identityFile: String { "\(path)/\(Self.identityName)" }
    package var logDirectory: String { "\(path)/wal" }
    package var shardDirectory: String { "\(path)/shards" }
    package var snapshotDirectory: String { "\(path)/snapshots" }
    package var incomingDirectory: String { "\(path)/incoming" }
}
