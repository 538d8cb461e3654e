import Primitives
import Raft

/// A model of a log's expected contents, in plain arrays.
struct LogModel: Hashable {
    var hardState = HardState.initial
    /// All entries from index 1 on. Compaction doesn't remove them from the model.
    var entries: [Entry] = []

    var last: LogPosition { entries.last?.position ?? .zero }

    /// The smallest steps of a write. After a crash, any prefix of them may have taken effect.
    static func steps(of write: LogWrite) -> [LogWrite] {
        var steps: [LogWrite] = []
        if let state = write.hardState {
            steps.append(
                LogWrite(id: write.id, hardState: state, truncateFrom: nil, entries: []))
        }
        if let index = write.truncateFrom {
            steps.append(
                LogWrite(id: write.id, hardState: nil, truncateFrom: index, entries: []))
        }
        return steps
            + write.entries.map {
                LogWrite(id: write.id, hardState: nil, truncateFrom: nil, entries: [$0])
            }
    }

    mutating func apply(_ write: LogWrite) {
        if let state = write.hardState { hardState = state }
        if let index = write.truncateFrom {
            entries.removeSubrange(min(entries.count, Int(index.rawValue) - 1)...)
        }
        entries += write.entries
    }

    /// Entries above `base`.
    func entries(after base: LogIndex) -> [Entry] {
        Array(entries.dropFirst(Int(base.rawValue)))
    }

    func position(at index: LogIndex) -> LogPosition {
        index == .zero ? .zero : entries[Int(index.rawValue) - 1].position
    }

    func terms(after base: LogIndex) -> LogTerms {
        LogTerms(base: position(at: base), entries: entries(after: base))
    }
}
