package import Inventory
import NodeCore
package import Primitives
package import Raft
package import SeatStore
import Wire
package import WriteAheadLog

/// An error in bringing the shards up to the same index.
package enum CatchUpError: Error, Hashable, Sendable {
    case log(WALError)
    case store(StoreError)
    /// An entry that this version can't read.
    case unreadableEntry(LogIndex, CommandCodecError)
}

extension CatchUpError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .log(let error): "\(error)"
        case .store(let error): "\(error)"
        case .unreadableEntry(let index, let error):
            "entry \(index.rawValue) can't be read: \(error)"
        }
    }
}

/// Replays the Raft log on an `Inventory`, the state of all shards. The shards' files are written
/// one at a time, so after a stop they may be at different log indexes.
extension Inventory {
    /// The bytes of entries to read at once.
    private static var replayBytes: Int { 4 << 20 }

    /// Brings every shard to the entry `goal`, which must be known to be committed, or to the log's
    /// end if that comes first. Shards that are ahead stay where they are.
    /// - Parameter files: the files that the inventory was loaded from, for reading cold orders.
    ///   Nil if the inventory has all of their rows in memory.
    /// - Parameter shouldApply: whether to apply the entry. If not, the replay ends before it.
    package mutating func catchUp(
        to goal: LogIndex, from log: inout some EntrySource, files: ColdOrderStore? = nil,
        while shouldApply: (Entry) -> Bool = { _ in true }
    ) throws(CatchUpError) {
        while smallestAppliedIndex < goal {
            let entries: [Entry]
            do {
                entries = try log.read(
                    from: smallestAppliedIndex.next, bytesMax: Self.replayBytes)
            } catch {
                throw .log(error)
            }
            guard !entries.isEmpty else { return }
            for entry in entries where entry.index <= goal {
                guard shouldApply(entry) else { return }
                try replay(entry, files: files)
            }
        }
    }

    /// Applies an entry. If the entry needs cold orders (orders of archived events, which are kept
    /// only on disk), they are loaded from `files` first.
    package mutating func replay(_ entry: Entry, files: ColdOrderStore?) throws(CatchUpError) {
        var loadError: StoreError?
        do throws(CommandCodecError) {
            try replay(entry) { query in
                guard let files else { invariantFailure("no files for \(query)") }
                do throws(StoreError) {
                    return try files.answer(query)
                } catch {
                    loadError = error
                    return nil
                }
            }
        } catch {
            throw .unreadableEntry(entry.index, error)
        }
        if let loadError { throw .store(loadError) }
    }
}
