package import Primitives

/// Decodes the commands in a log entry, as `CommandWriter` wrote them. An entry's bytes are a
/// *batch*: a version, a feature level, a stamp, and then the commands. Invalid bytes throw an
/// error that says what was wrong.
package struct CommandReader: FieldVisitor, NumberedFieldVisitor {
    package typealias Failure = CommandCodecError

    /// Limits texts and byte strings to what fits an entry. Memory is allocated only for bytes that
    /// are there.
    private let bytesMax: Int

    private var input: ByteReader
    private var kind = CommandKind.expireSystem
    private var group = GroupID.first
    private var shard = ShardID.system
    /// Whether the current command has had an id. Ids are stored without their group, and take it
    /// from the command's first bytes. `CommandWriter` gives a command without ids the first group,
    /// so any other is invalid.
    private var hasID = false

    /// Reads the batch's first byte, and throws unless it is `version`.
    package init(batch bytes: [UInt8], version: UInt8, bytesMax: Int) throws(CommandCodecError) {
        self.bytesMax = bytesMax
        input = ByteReader(bytes)
        let found = try read { input throws(ByteReaderError) in try input.u8() }
        guard found == version else { throw .unknownVersion(found) }
    }

    package var hasMore: Bool { input.remaining > 0 }

    /// Reads something other than a command.
    package mutating func read<Value>(
        _ read: (inout ByteReader) throws(ByteReaderError) -> Value
    ) throws(CommandCodecError) -> Value {
        do { return try read(&input) } catch { throw .bytes(error) }
    }

    /// Reads the feature level and the stamp, which follow the version.
    package mutating func batchHeader() throws(CommandCodecError) -> (
        level: FeatureLevel, stamp: WallTime
    ) {
        let level = try read { input throws(ByteReaderError) in try input.u16() }
        let stamp = try read { input throws(ByteReaderError) in try input.i64() }
        return (FeatureLevel(rawValue: level), WallTime(stamp))
    }

    package mutating func command() throws(CommandCodecError) -> Command {
        try begin()
        if kind != .signed { return try unattributedCommand() }
        // `signed` is only a prefix with the API key that asked. The command that follows names its
        // shard again.
        let prefixShard = shard
        var owner = ""
        try require(group == .first)
        try text("", &owner)
        try begin()
        guard kind != .signed, case .shard(prefixShard, let command) = try unattributedCommand()
        else {
            throw .invalidValue(kind: CommandKind.signed.rawValue)
        }
        return .attributed(by: owner, prefixShard, command)
    }

    /// The rest of a command whose kind has been read.
    private mutating func unattributedCommand() throws(CommandCodecError) -> Command {
        if kind != .bySeller {
            let command = try command(kind, of: shard)
            try require(hasID || group == .first)
            return command
        }
        // `bySeller` is only a prefix. The command that follows names its shard again.
        let prefixShard = shard
        try require(group == .first)
        try begin()
        try require(
            shard == prefixShard && !kind.isOfSystemShard && kind != .bySeller && kind != .signed)
        guard case .shard(_, let command) = try command(kind, of: shard) else {
            throw .invalidValue(kind: CommandKind.bySeller.rawValue)
        }
        switch command {
        case .hold(var hold):
            hold.isBySeller = true
            return .shard(shard, .hold(hold))
        case .amendHold(var amendment):
            amendment.isBySeller = true
            return .shard(shard, .amendHold(amendment))
        case .createEvent, .amendEvent, .setBlocked, .feature, .releaseHold, .beginPayment,
            .bookPaid, .trackPayment, .observePayment, .observeDispute, .settlePayment,
            .cancelOrder, .cancelSeats, .giveOrder, .correctOrder, .moveStep, .erasePersonalData,
            .observeRefund, .bookOrders,
            .expireDue, .archiveEvent, .purgeEvent:
            throw .invalidValue(kind: CommandKind.bySeller.rawValue)
        }
    }

    /// Reads the three bytes that begin a command: its kind, group and shard.
    private mutating func begin() throws(CommandCodecError) {
        let head = try read { input throws(ByteReaderError) in
            (kind: try input.u8(), group: try input.u8(), shard: try input.u8())
        }
        guard let kind = CommandKind(rawValue: head.kind) else {
            throw .unknownCommand(kind: head.kind)
        }
        self.kind = kind
        group = GroupID(head.group)
        shard = ShardID(head.shard)
        hasID = false
        try require(shard.isSystem == kind.isOfSystemShard)
    }

    // MARK: fields

    package mutating func require(_ isValid: Bool) throws(CommandCodecError) {
        guard isValid else { throw .invalidValue(kind: kind.rawValue) }
    }

    private mutating func varint32() throws(CommandCodecError) -> UInt32 {
        let number = try read { input throws(ByteReaderError) in try input.varint() }
        try require(number <= UInt32.max)
        return UInt32(truncatingIfNeeded: number)
    }

    package mutating func number<Number: FixedWidthInteger>(
        _: StaticString, _ value: inout Number
    ) throws(CommandCodecError) {
        value =
            switch Number.bitWidth {
            case 8:
                Number(
                    truncatingIfNeeded: try read { input throws(ByteReaderError) in
                        try input.u8()
                    })
            case 32: Number(truncatingIfNeeded: try varint32())
            case 64:
                Number(
                    truncatingIfNeeded: try read { input throws(ByteReaderError) in
                        try input.u64()
                    })
            default:
                Number(
                    truncatingIfNeeded: try read { input throws(ByteReaderError) in
                        try input.u128()
                    })
            }
    }

    package mutating func flag(_: StaticString, _ value: inout Bool) throws(CommandCodecError) {
        var byte: UInt8 = 0
        try number("", &byte)
        try require(byte <= 1)
        value = byte == 1
    }

    package mutating func time(_: StaticString, _ value: inout WallTime) throws(CommandCodecError) {
        try number("", &value.rawValue)
    }

    package mutating func text(_: StaticString, _ value: inout String) throws(CommandCodecError) {
        value = try read { [bytesMax] input throws(ByteReaderError) in
            try input.string(max: bytesMax)
        }
    }

    package mutating func bytes(_: StaticString, _ value: inout [UInt8]) throws(CommandCodecError) {
        value = try read { [bytesMax] input throws(ByteReaderError) in
            try input.bytes(max: bytesMax)
        }
    }

    package mutating func digest(_: StaticString, _ value: inout Digest256)
        throws(CommandCodecError)
    {
        try number("", &value.high)
        try number("", &value.low)
    }

    package mutating func id<Kind>(
        _: StaticString, _ value: inout ResourceID<Kind>
    ) throws(CommandCodecError) {
        var bits: UInt128 = 0
        try number("", &bits)
        hasID = true
        value = ResourceID(
            group: group, shard: Kind.self == VenueKind.self ? .system : shard, bits: bits)
    }

    package mutating func seats(_: StaticString, _ value: inout [SeatIndex])
        throws(CommandCodecError)
    {
        let count = try seatCount()
        value = []
        value.reserveCapacity(count)
        for _ in 0..<count { value.append(SeatIndex(try varint32())) }
    }

    package mutating func details(_ value: inout HoldDetails) throws(CommandCodecError) {
        let (user, key) = try read { [bytesMax] input throws(ByteReaderError) in
            (try input.sharedText(max: bytesMax), try input.sharedText(max: bytesMax))
        }
        let count = try seatCount()
        value = try withUnsafeTemporaryAllocation(of: SeatIndex.self, capacity: count) {
            buffer throws(CommandCodecError) in
            for index in 0..<count { buffer[index] = SeatIndex(try varint32()) }
            return HoldDetails(user: user, key: key, seats: .init(rebasing: buffer[..<count]))
        }
    }

    /// Reads the length of a list of seats. Each seat takes at least a byte, so a longer list than
    /// the remaining bytes is refused before any memory is reserved for it.
    private mutating func seatCount() throws(CommandCodecError) -> Int {
        let count = Int(try varint32())
        guard count <= input.remaining else {
            throw .bytes(.truncated(needed: count, remaining: input.remaining))
        }
        return count
    }

    package mutating func enumCase<Case: RawRepresentable<UInt8>>(
        _: StaticString, _ value: inout Case
    ) throws(CommandCodecError) {
        var byte: UInt8 = 0
        try number("", &byte)
        let found = Case(rawValue: byte)
        try require(found != nil)
        value = found ?? value
    }

    package mutating func optional<Value: FieldValue>(
        _ name: StaticString, _ value: inout Value?
    ) throws(CommandCodecError) {
        // An optional `UInt32` is stored plus one, and 0 stands for nil.
        if Value.self == UInt32.self {
            let next = try read { input throws(ByteReaderError) in try input.varint() }
            try require(next <= UInt64(UInt32.max) + 1)
            value = next == 0 ? nil : UInt32(truncatingIfNeeded: next - 1) as? Value
            return
        }
        var isPresent = false
        try flag("", &isPresent)
        value = isPresent ? Value.blank : nil
        try value?.visit(name, &self)
    }

    package mutating func numbered<Value: FieldValue>(
        _ tag: UInt8, _ name: StaticString, _ value: inout Value?
    ) throws(CommandCodecError) {
        // Peek at the next byte. If it isn't this field's tag, the field is absent.
        var rest = input
        guard (try? rest.u8()) == tag else { return }
        input = rest
        try present(name, &value)
    }

    package mutating func added<Value: FieldValue>(
        _ number: UInt8, _ name: StaticString, _ value: inout Value?, since _: FeatureLevel
    ) throws(CommandCodecError) { try numbered(tag(ofAddedField: number), name, &value) }

    package mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count: Int?
    ) throws(CommandCodecError) {
        var total = 0
        if let count { total = count } else { total = Int(try varint32()) }
        values = []
        while values.count < total {
            var value = Value.blank
            try value.visit(name, &self)
            values.append(value)
        }
    }
}

/// Why an entry's bytes are not a batch.
package enum CommandCodecError: Error, Hashable, Sendable {
    case bytes(ByteReaderError)
    /// A format that this program is too old for.
    case unknownVersion(UInt8)
    /// Rules that this program is too old for.
    case unknownLevel(FeatureLevel)
    /// A command that this program is too old for. The node must stop, not skip it.
    case unknownCommand(kind: UInt8)
    /// A value that fields of this kind can't have.
    case invalidValue(kind: UInt8)
}

extension CommandCodecError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .bytes(let error): "\(error)"
        case .unknownVersion(let version):
            "it has format \(version) of a newer version; use that version"
        case .unknownLevel(let level):
            "it has feature level \(level.rawValue) of a newer version; use that version"
        case .unknownCommand(let kind):
            "its command of kind \(kind) comes from a newer version; use that version"
        case .invalidValue(let kind): "its command of kind \(kind) has an invalid value"
        }
    }
}
