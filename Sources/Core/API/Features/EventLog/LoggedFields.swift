import HTTPProtocol
import Inventory
import Primitives

/// Turns a command into the `changes` of an entry in an event's audit log. It visits the command's
/// fields, and collects those with a name as JSON. So a field that is added to a command is shown
/// without a change here.
struct LoggedFields: CommandVisitor {
    typealias Failure = Never

    private(set) var members: [JSONValue.Member] = []
    private let layout: Layout
    /// Whether a nil field is shown as `null`. That is right if nil means that a value was removed,
    /// not that the request has left it out.
    private var showsNil = false

    private init(_ layout: Layout) { self.layout = layout }

    init(of command: Command, _ layout: Layout) {
        self.layout = layout
        if case .shard(_, .amendEvent) = command { showsNil = true }
        command.visit(&self)
        // These fields name the event, the caller and the expected revision, or are the leader's.
        let hidden = ["event_id", "owner", "seen_revision", "utc_offset_seconds"]
        members.removeAll { hidden.contains($0.key) }
        nameAsInRequests()
        if case .shard(_, .setBlocked(let block)) = command {
            add("blocked", .boolean(block.target == .blocked))
        }
        // Show only whether the allotment has an access code, never the code itself.
        if case .shard(_, .feature(.allotments(let change))) = command, let code = change.code {
            add("has_code", .boolean(code != nil))
        }
    }

    /// Converts the few fields that commands store in another shape than requests have. For
    /// example, `min_ttl_seconds` becomes `min` in the object `hold_ttl_seconds`.
    private mutating func nameAsInRequests() {
        let suffix = "_ttl_seconds"
        let bounds = members.filter { $0.key.hasSuffix(suffix) }
        members.removeAll { $0.key.hasSuffix(suffix) }
        if !bounds.isEmpty {
            let short = bounds.map {
                JSONValue.Member(String($0.key.dropLast(suffix.count)), $0.value)
            }
            add("hold_ttl_seconds", .object(short))
        }
        if let index = members.firstIndex(where: { $0.key == "categories" }) {
            members[index] = JSONValue.Member("price_categories", members[index].value)
        }
        guard let index = members.firstIndex(where: { $0.key == "paused" }) else { return }
        let status: EventStatus = members[index].value == .boolean(true) ? .paused : .onSale
        members[index] = JSONValue.Member("status", .string(status.apiName))
    }

    /// Adds a field, unless its name is empty, which means that it isn't to be shown.
    private mutating func add(_ name: StaticString, _ value: JSONValue) {
        if name.utf8CodeUnitCount > 0 { members.append(JSONValue.Member("\(name)", value)) }
    }

    mutating func require(_: Bool) {}
    mutating func bytes(_: StaticString, _: inout [UInt8]) {}
    mutating func flag(_ name: StaticString, _ value: inout Bool) { add(name, .boolean(value)) }
    mutating func text(_ name: StaticString, _ value: inout String) { add(name, .string(value)) }

    mutating func number<Number: FixedWidthInteger>(_ name: StaticString, _ value: inout Number) {
        add(name, .integer(Int64(clamping: value)))
    }

    mutating func time(_ name: StaticString, _ value: inout WallTime) {
        add(name, .string(value.text))
    }

    mutating func digest(_ name: StaticString, _ value: inout Digest256) {
        add(name, .string(Hex.encode(value.bytes)))
    }

    mutating func id<Kind>(_ name: StaticString, _ value: inout ResourceID<Kind>) {
        add(name, .string(value.text))
    }

    mutating func seats(_ name: StaticString, _ value: inout [SeatIndex]) {
        add(name, .array(value.map { .string(layout.seatName($0)) }))
    }

    mutating func enumCase<Word: RawRepresentable<UInt8>>(_ name: StaticString, _ value: inout Word)
    {
        add(name, .string((value as? EventStatus)?.apiName ?? "\(value)"))
    }

    mutating func optional<Value: FieldValue>(_ name: StaticString, _ value: inout Value?) {
        guard value != nil else {
            if showsNil { add(name, .null) }
            return
        }
        // A nil inside this optional, `.some(nil)`, means that the request removed the value.
        let before = showsNil
        showsNil = true
        value?.visit(name, &self)
        showsNil = before
    }

    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count _: Int?
    ) {
        if Value.self == SectionPrice.self, let prices = values as? [SectionPrice] {
            return add(name, .object(prices.map { .init($0.section, .integer($0.amount)) }))
        }
        if "\(name)" == "seats", let keys = values as? [String] {
            return add(name, .array(keys.map(JSONValue.string)))
        }
        let elements = values.map { value in
            var value = value
            var fields = LoggedFields(layout)
            value.visit("value", &fields)
            return JSONValue.object(fields.members)
        }
        add(name, .array(elements))
    }
}
