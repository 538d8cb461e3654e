import HTTPProtocol
import Inventory
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Wire
import WriteAheadLog

// Reads the Raft log of a stopped node or a backup folder for `holdfast log dump`, and formats its
// entries.

/// One entry of a node's log, in readable form.
struct LoggedEntry: Hashable, Sendable {
    var position: LogPosition
    /// The log's time. Nil for entries without commands.
    var time: WallTime?
    /// Its commands, in order.
    var items: [Item]

    init(_ entry: Entry, _ seats: SeatNames) {
        position = entry.position
        switch entry.kind {
        case .noop: items = [Item("term_begins")]
        case .configuration: items = [Self.members(entry.data)]
        case .commands:
            do {
                let batch = try CommandBatch(decoding: entry.data)
                time = batch.stamp
                items = batch.commands.map { $0.item(seats) }
            } catch {
                items = [Item("unreadable").with("reason", "\(error)")]
            }
        }
    }

    private static func members(_ data: [UInt8]) -> Item {
        guard let membership = ClusterMembership(decoding: data) else {
            return Item("unreadable").with(
                "reason", "the list of members was written by a newer version")
        }
        let learners = membership.members.map(\.id).filter { !membership.voterSets.isVoter($0) }
        let voters = Item("members").with("voters", membership.voterSets.voters.map { "\($0)" })
        return learners.isEmpty ? voters : voters.with("learners", learners.map { "\($0)" })
    }

    /// For people: a line for each command.
    var text: String {
        let head = "\(position.index.rawValue) \(position.term.rawValue) \(time?.text ?? "-") "
        return items.map { "\(head)\($0.text)\n" }.joined()
    }

    /// For programs.
    func writeEntry(to object: inout JSONObjectWriter) {
        object.field("index", position.index.rawValue)
        object.field("term", position.term.rawValue)
        object.field("time", time?.text)
        object.array("commands") { list in
            for item in items { list.object { item.writeItem(to: &$0) } }
        }
    }
}

/// The range of a log, as a reader found it.
struct LogEnd: Hashable, Sendable {
    /// The oldest entry. Greater than `last` if the log is empty.
    var first: LogIndex
    /// The last entry that can be read.
    var last: LogIndex
    /// The size of an incomplete write that a crash has left at the log's end.
    var tornBytes: Int
    /// Where the log is damaged, if it is.
    var damage: WALError?
}

extension StoppedNode {
    /// Passes the log's entries with these indexes to `take`, in order. Stops at any damage.
    func readLog(
        _ indexes: Range<LogIndex>, _ take: (LoggedEntry) -> Void
    ) throws(InspectionError) -> LogEnd {
        let seats = (try? StoredState.names(in: self)) ?? SeatNames(nil)
        do {
            var log = try LogReader(
                disk: PosixDisk(for: .reading), directory: layout.logDirectory, identity: nil)
            defer { log.close() }
            try log.forEachEntry(in: indexes) { take(LoggedEntry($0, seats)) }
            return LogEnd(
                first: log.base.index.next, last: log.last.index, tornBytes: log.tornBytes,
                damage: log.damage)
        } catch {
            throw .log(directory: layout.logDirectory, error)
        }
    }
}

extension BackupFolder {
    /// The same for a folder, across its gaps. Seats are shown by their numbers.
    func readLog(
        _ indexes: Range<LogIndex>, _ take: (LoggedEntry) -> Void
    ) throws(BackupError) -> LogEnd {
        let first = logs.first?.first ?? snapshots.last?.moment.index.next ?? LogIndex(1)
        var next = logs.last { $0.first <= indexes.lowerBound }?.first ?? first
        repeat {
            do throws(BackupError) {
                let entries = try entries(from: next)
                guard let last = entries.last else { break }
                for entry in entries where indexes ~= entry.index {
                    take(LoggedEntry(entry, SeatNames(nil)))
                }
                next = last.index.next
            } catch {
                guard case .gap(_, let missing) = error else { throw error }
                writeToStandardError("holdfast log: \(error)\n")
                next = missing.upperBound.next
            }
            // If the range ends before the log begins, read on to find the log's end for the error.
        } while next < indexes.upperBound || indexes.upperBound <= first
        return LogEnd(first: first, last: next.previous, tornBytes: 0)
    }
}
