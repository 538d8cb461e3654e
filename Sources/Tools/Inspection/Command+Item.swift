import Inventory
import Primitives

extension Command {
    /// The command as an item of the log, with the HTTP API's names. The first field names what the
    /// command creates or changes.
    func item(_ names: SeatNames) -> Item {
        if case .signed(let owner, _, _) = self { return unsigned.item(names).with("key", owner) }
        var visitor = ItemVisitor(word, names)
        countedFromOne.visit(&visitor)
        let item = visitor.item
        return switch self {
        case .system(.expireDue): item.with("shard", "system")
        case .shard(let shard, .expireDue): item.with("shard", shard.rawValue)
        case .shard(_, .hold): item.beginning(with: "hold_id")
        case .shard(_, .beginPayment), .shard(_, .bookPaid): item.beginning(with: "payment_id")
        default: item
        }
    }

    /// People count an import's parts from 1.
    private var countedFromOne: Command {
        guard case .system(.importVenuePart(var part)) = self else { return self }
        part.part += 1
        return .system(.importVenuePart(part))
    }
}
