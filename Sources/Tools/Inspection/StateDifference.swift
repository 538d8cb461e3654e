import HTTPProtocol
import Inventory
import NodeDirectory
import Primitives
import SeatStore
import Wire

/// The result of `holdfast state diff`: where the states of two stopped nodes differ, for each
/// shard (a part of the state with its own SQLite file).
struct StateDifference: Hashable, Sendable {
    /// A row that is not equal on both nodes, or that one of them lacks.
    struct Row: Hashable, Sendable {
        /// The row's kind and id.
        var name: Item
        /// The differing fields on each node, or nil if that node lacks the row.
        var first: Item?
        var second: Item?
    }

    /// The result for one shard.
    enum Finding: Hashable, Sendable {
        case equal(at: LogIndex)
        /// The first rows that differ, and how many more do.
        case different(at: LogIndex, [Row], more: Int)
        /// The nodes are at different entries, and neither log has those in between.
        case apart(LogIndex, LogIndex)
    }

    /// One shard, by its file's name.
    struct Shard: Hashable, Sendable {
        var name: String
        var finding: Finding
    }

    /// In the order of their numbers, the system shard last.
    let shards: [Shard]

    /// Whether everything could be compared, and is equal.
    var isEmpty: Bool {
        shards.allSatisfy {
            switch $0.finding {
            case .equal: true
            case .different, .apart: false
            }
        }
    }

    /// Brings both states to one entry, in memory, and compares them. If a file's rows aren't a
    /// valid state, as after edits by hand, the files are compared as they are.
    /// - Parameter rowsMax: how many different rows are kept for each shard.
    init(
        between one: borrowing StoppedNode, and other: borrowing StoppedNode, rowsMax: Int
    ) throws(InspectionError) {
        let pair = try ComparedFiles(one, other)
        shards = zip(pair.first, pair.second).map { first, second in
            let name = first.shard.name
            guard first.appliedIndex == second.appliedIndex else {
                return Shard(name: name, finding: .apart(first.appliedIndex, second.appliedIndex))
            }
            let rows = ShardDifference(first, second, pair.names).rows
            return Shard(
                name: name,
                finding: rows.isEmpty
                    ? .equal(at: first.appliedIndex)
                    : .different(
                        at: first.appliedIndex, Array(rows.prefix(rowsMax)),
                        more: max(0, rows.count - rowsMax)))
        }
    }
}

/// The rows of two nodes, at one entry if possible.
private struct ComparedFiles {
    let first: [ShardImage]
    let second: [ShardImage]
    let names: SeatNames

    init(
        _ one: borrowing StoppedNode, _ other: borrowing StoppedNode
    ) throws(InspectionError) {
        let (identity, otherIdentity) = (try one.owner(), try other.owner())
        guard identity.node.cluster == otherIdentity.node.cluster,
            identity.shardCount == otherIdentity.shardCount
        else { throw .differentClusters(one.layout.path, other.layout.path) }
        let states = (try? StoredState(of: one), try? StoredState(of: other))
        guard var state = states.0, var otherState = states.1 else {
            first = try StoredState.images(of: one, identity)
            second = try StoredState.images(of: other, otherIdentity)
            names = SeatNames((states.0 ?? states.1)?.inventory)
            return
        }
        if state.index < otherState.index {
            try state.advance(to: &otherState)
        } else {
            try otherState.advance(to: &state)
        }
        first = state.images
        second = otherState.images
        names = SeatNames(state.inventory)
    }
}

extension StateDifference {
    /// For people: a line for each shard, and three for each row.
    var text: String {
        shards.map { shard in
            switch shard.finding {
            case .equal(let index):
                "\(shard.name)  equal at entry \(index.rawValue)\n"
            case .apart(let one, let other):
                "\(shard.name)  NOT COMPARED: the first is at entry \(one.rawValue), the second at "
                    + "\(other.rawValue), and neither log has the entries between\n"
            case .different(let index, let rows, let more):
                "\(shard.name)  DIFFERENT at entry \(index.rawValue)\n"
                    + rows.map(\.text).joined() + (more > 0 ? "  and \(more) more rows\n" : "")
            }
        }
        .joined()
    }

    /// For programs.
    func writeDifference(to object: inout JSONObjectWriter) {
        object.field("equal", isEmpty)
        object.array("shards") { list in
            for shard in shards {
                list.object { object in
                    object.field("name", shard.name)
                    shard.finding.writeFinding(to: &object)
                }
            }
        }
    }
}

extension StateDifference.Finding {
    fileprivate func writeFinding(to object: inout JSONObjectWriter) {
        switch self {
        case .equal(let index):
            object.field("finding", "equal")
            object.field("index", index.rawValue)
        case .apart(let one, let other):
            object.field("finding", "apart")
            object.array("indexes") { list in
                list.element(one.rawValue)
                list.element(other.rawValue)
            }
        case .different(let index, let rows, let more):
            object.field("finding", "different")
            object.field("index", index.rawValue)
            object.array("rows") { list in
                for row in rows { list.object { row.writeRow(to: &$0) } }
            }
            object.field("more", more)
        }
    }
}

extension StateDifference.Row {
    fileprivate var text: String {
        func side(_ item: Item?) -> String {
            guard let item else { return "has none" }
            return item.fields.isEmpty ? "has other numbers, keys or tokens" : item.values
        }
        return "  \(name.text)\n    first:  \(side(first))\n    second: \(side(second))\n"
    }

    fileprivate func writeRow(to object: inout JSONObjectWriter) {
        name.writeItem(to: &object)
        for (side, item) in [("first", first), ("second", second)] {
            guard let item else {
                object.field(key: side, nil as String?)
                continue
            }
            object.object(key: side) { item.writeFields(to: &$0) }
        }
    }
}
