import Inventory
import Primitives
import SeatStore

/// Visits the fields of a log command, and turns them into an `Item` (a line of output) with the
/// HTTP API's names. Fields without a name are left out, because they are secrets that would let a
/// reader pay or take seats.
struct ItemVisitor: CommandVisitor {
    typealias Failure = Never

    private(set) var item: Item
    private let names: SeatNames
    /// Names seats by the first event, hold or order that the record mentions. Later ids may refer
    /// to things that the files don't have, such as a new hold.
    private var seatNamer: (([SeatIndex]) -> [String])?

    init(_ what: String, _ names: SeatNames) {
        item = Item(what)
        self.names = names
    }

    mutating func number<Number: FixedWidthInteger>(_ name: StaticString, _ value: inout Number) {
        guard name.utf8CodeUnitCount > 0 else { return }
        // Only a hash has more bits than a JSON number.
        if let hash = value as? UInt128 { return text(name, Layout.text(ofHash: hash)) }
        item = item.with("\(name)", value)
    }

    mutating func flag(_ name: StaticString, _ value: inout Bool) {
        text(name, value ? "yes" : "no")
    }

    mutating func time(_ name: StaticString, _ value: inout WallTime) { text(name, value.text) }
    mutating func text(_ name: StaticString, _ value: inout String) { text(name, value) }

    private mutating func text(_ name: StaticString, _ value: String) {
        guard name.utf8CodeUnitCount > 0 else { return }
        item = item.with("\(name)", value)
    }

    mutating func bytes(_ name: StaticString, _ value: inout [UInt8]) {
        item = item.with("\(name)", value.count)
    }

    mutating func digest(_ name: StaticString, _ value: inout Digest256) {
        text(name, Hex.encode(value.bytes))
    }

    mutating func id<Kind>(_ name: StaticString, _ value: inout ResourceID<Kind>) {
        guard name.utf8CodeUnitCount > 0 else { return }
        if seatNamer == nil { seatNamer = naming(by: value) }
        item = item.with("\(name)", value.text)
    }

    private func naming<Kind>(by id: ResourceID<Kind>) -> (([SeatIndex]) -> [String])? {
        let names = names
        if let event = id as? EventID { return { names.names($0, of: event) } }
        if let hold = id as? HoldID { return { names.names($0, of: hold) } }
        if let order = id as? OrderID { return { names.names($0, ofOrder: order) } }
        return nil
    }

    mutating func seats(_ name: StaticString, _ value: inout [SeatIndex]) {
        item = item.with("\(name)", seatNamer?(value) ?? value.map { "#\($0.rawValue)" })
    }

    mutating func enumCase<Word: RawRepresentable<UInt8>>(_ name: StaticString, _ value: inout Word)
    {
        text(name, (value as? any NamedStatus).map { "\($0.name)" } ?? "\(value)")
    }

    mutating func optional<Value: FieldValue>(_ name: StaticString, _ value: inout Value?) {
        value?.visit(name, &self)
    }

    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count _: Int?
    ) {
        item = item.with(
            "\(name)",
            values.map { value in
                var value = value
                var element = ItemVisitor("", names)
                value.visit("value", &element)
                return element.item.fields.map(\.value.text).joined(separator: "=")
            })
    }

    mutating func require(_: Bool) {}
}

/// Describes a command of the Raft log for `holdfast log dump` and `holdfast history`.
extension Command {
    /// The command as an item of the log, with the HTTP API's names. The first field names what the
    /// command creates or changes.
    func item(_ names: SeatNames) -> Item {
        if case .attributed(let owner, _, _) = self {
            return unattributed.item(names).with("key", owner)
        }
        var visitor = ItemVisitor(name, names)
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
