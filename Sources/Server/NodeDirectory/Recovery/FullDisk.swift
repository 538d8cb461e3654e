import Primitives
import SeatStore
package import SystemIO
package import Telemetry
import WriteAheadLog

// Lets a node that starts on a full disk wait for space. A startup writes little: the log's last
// batch, and the memory that SQLite shares with readers of its files.
extension DataDirectory {
    /// The size of each shard's `-shm` file (sqlite.org/walformat.html, "The WAL-Index File
    /// Format").
    private static let shardBytes = 32_768
    /// An estimate for the log's last batch, if its size isn't known.
    private static let logBytes = 262_144

    /// Recovers the node. If there is no space to start, it waits and retries. Each attempt leaves
    /// a state that the next one can continue from.
    package func recover(
        _ found: DirectoryIdentity, _ logger: Logger
    ) throws(StartError) -> RecoveredNode<PosixDisk> {
        var found = found
        var loggedMissing: Int?
        while true {
            do throws(StartError) {
                return try foundClusterIfRequested(recoverOrReplace(found, logger))
            } catch {
                guard error.isFullDisk else { throw error }
                let missing = bytesMissing(after: error)
                if missing != loggedMissing {
                    logger.error(
                        "the disk is full; startup is waiting for free space",
                        ["missing_bytes": .integer(Int64(missing)), "reason": "\(error)"])
                }
                loggedMissing = missing
            }
            SystemClock.sleep(until: SystemClock.monotonicNow() + .seconds(1))
            // Read the identity again. If the files were damaged, `recoverOrReplace` may have
            // written a new one before the space ran out.
            found = try identity()
        }
    }

    /// The extra bytes that a startup needs. The result is 0 if that is unknown, as when a per-user
    /// quota applies.
    private func bytesMissing(after error: StartError) -> Int {
        guard let free = try? FileSystem.freeBytes(at: path) else { return 0 }
        let shards = (configuration.shardCount + 1) * Self.shardBytes
        return max(0, shards + max(Self.logBytes, error.diskError?.bytes ?? 0) - free)
    }
}

extension StartError {
    fileprivate var isFullDisk: Bool {
        if case .store(.sqlite(let error)) = self { return error.kind == .diskFull }
        return diskError?.isOutOfSpace ?? false
    }

    fileprivate var diskError: DiskError? {
        switch self {
        case .disk(let error), .log(_, .disk(let error)), .log(_, .refused(let error)): error
        case .configuration, .damagedIdentity, .damagedSnapshot, .backup, .source, .log, .store,
            .newerLevel, .inventory, .distrusted, .unreadableEntry, .system, .lost:
            nil
        }
    }
}
