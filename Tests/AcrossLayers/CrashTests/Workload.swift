import Inventory
import NodeCore
import Primitives
import Raft
import RandomSales
import Wire

/// Generates a log's entries from a seed, with random commands and passing time.
struct Workload {
    static let shardCount = RandomCommands.shardCount

    private var sale: RandomCommands
    private var index = LogIndex.zero
    private var now = WallTime(1_795_343_400_000)

    init(seed: UInt64) { sale = RandomCommands(seed: seed, startsAt: WallTime(1_800_000_000_000)) }

    /// The next entry.
    mutating func next() -> Entry {
        index = index.next
        now = now + Milliseconds(Int64(sale.random.next(below: 900)))
        let batch = CommandBatch(stamp: now, level: .current, commands: commands())
        return Entry(index: index, term: Term(1), kind: .commands, data: batch.encoded())
    }

    private mutating func commands() -> [Command] {
        switch index.rawValue {
        case 1: sale.newVenue
        case 2: sale.newEvents
        default: (0...sale.random.next(below: 5)).flatMap { _ in sale.next() }
        }
    }
}
