package import Inventory
package import Primitives
package import SeatStore
package import SystemIO
package import WriteAheadLog

/// Why a node can't be initialised, restored or started. Each message says what to check.
package enum StartError: Error, Sendable, CustomStringConvertible {
    /// A setting that is invalid, or that conflicts with this machine or directory.
    case configuration(ConfigurationError)
    case damagedIdentity(file: String)
    /// A fully downloaded snapshot can no longer be read.
    case damagedSnapshot(file: String)
    /// The backup file, or the restored state, doesn't match what was backed up.
    case backup(BackupError)
    /// The directory to restore from can't be used.
    case source(StoppedNodeError)
    case disk(DiskError)
    case log(directory: String, WALError)
    case store(StoreError)
    case inventory(file: String, InventoryRestoreError)
    /// The node stopped because its files, although intact, have the wrong contents.
    case distrusted
    /// A committed entry that this version can't read.
    case unreadableEntry(LogIndex, reason: String)
    /// The data has reached a feature level that this version doesn't have.
    case newerLevel(FeatureLevel)
    case system(SystemError)
    /// The damaged data existed only on this node.
    indirect case lost(StartError)

    package var description: String {
        switch self {
        case .configuration(let error): "\(error)"
        case .damagedIdentity(let file): "\(StoppedNodeError.damagedIdentity(file: file))"
        case .damagedSnapshot(let file):
            "\(file) is damaged; delete its folder, and the node will get another snapshot"
        case .backup(let error): "\(error)"
        case .source(let error): "\(error)"
        case .disk(let error): "\(error)"
        case .log(let directory, let error): "\(directory): \(error)"
        case .store(let error): "\(error)"
        case .inventory(let file, let error): "\(file): \(error)"
        case .distrusted: "the files don't match what this node had acknowledged or applied"
        case .unreadableEntry(let index, let reason):
            "log entry \(index.rawValue) can't be read: \(reason)"
        case .newerLevel(let level):
            "a newer version of holdfast wrote this data, at level \(level.rawValue). This version "
                + "has \(FeatureLevel.current.rawValue) levels, so install the newer one"
        case .system(let error): "\(error)"
        case .lost(let error):
            "\(error). No other node has this data. Keep a copy, and restore a backup"
        }
    }
}

/// Runs `work`, and converts its error to the caller's error type. For example,
/// `failing(as: StartError.disk) { … }` wraps a `DiskError` in a `StartError`.
func failing<Cause: Error, Failure: Error, Result>(
    as wrap: (Cause) -> Failure, _ work: () throws(Cause) -> Result
) throws(Failure) -> Result {
    do {
        return try work()
    } catch {
        throw wrap(error)
    }
}

extension NodeConfiguration {
    /// Like `error`, but wrapped in a `StartError`.
    package func unusable(_ key: String, _ value: String, _ reason: String) -> StartError {
        .configuration(error(key, value, reason))
    }
}
