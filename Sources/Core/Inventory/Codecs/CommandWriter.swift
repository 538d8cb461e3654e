package import Primitives

// Encodes commands for the log, and measures them.
//
// These visitors are in the same target as the records, so that the compiler can specialise each
// list of fields for them. From another target, they are several times slower.

/// Writes commands in the log's format: kind, group and shard (u8 each), then the fields of that
/// kind. All ids of a command have the same group and shard, so these aren't repeated. A command
/// without ids has the first group. Numbers of 32 bits, lengths and seats are varints. Larger
/// numbers have a fixed width.
struct CommandWriter: CommandVisitor {
    typealias Failure = Never

    var output: ByteWriter
    private var shard = ShardID.system
    /// Nil until an id sets it.
    private var group: GroupID?
    private var groupOffset = 0

    init(_ output: consuming ByteWriter) { self.output = output }

    mutating func begin(_ kind: CommandKind, of shard: ShardID) {
        self.shard = shard
        output.u8(kind.rawValue)
        (group, groupOffset) = (nil, output.count)
        output.u8(GroupID.first.rawValue)
        output.u8(shard.rawValue)
    }

    mutating func number<Number: FixedWidthInteger>(_: StaticString, _ value: inout Number) {
        switch Number.bitWidth {
        case 8: output.u8(UInt8(truncatingIfNeeded: value))
        case 32: output.varint(UInt64(value))
        case 64: output.u64(UInt64(truncatingIfNeeded: value))
        default: output.u128(UInt128(truncatingIfNeeded: value))
        }
    }

    mutating func flag(_: StaticString, _ value: inout Bool) { output.u8(value ? 1 : 0) }
    mutating func time(_: StaticString, _ value: inout WallTime) { output.i64(value.rawValue) }
    mutating func text(_: StaticString, _ value: inout String) { output.string(value) }
    mutating func bytes(_: StaticString, _ value: inout [UInt8]) { output.bytes(value) }

    mutating func digest(_: StaticString, _ value: inout Digest256) {
        output.u128(value.high)
        output.u128(value.low)
    }

    mutating func id<Kind>(_: StaticString, _ value: inout ResourceID<Kind>) {
        // A venue is in the system shard, but commands of any shard may name it.
        let isOfShard = value.shard == shard || Kind.self == VenueKind.self
        invariant(
            value.group == (group ?? value.group) && isOfShard,
            "INV-46: an id of shard \(value.shard) in a command of shard \(shard)")
        // The command's first id decides its group, so correct the byte that `begin` wrote.
        if group == nil, value.group != .first {
            output.patch(u8: value.group.rawValue, at: groupOffset)
        }
        group = value.group
        output.u128(value.bits)
    }

    mutating func seats(_: StaticString, _ value: inout [SeatIndex]) { write(value) }

    mutating func details(_ value: inout HoldDetails) {
        value.withStrings { user, key in
            output.bytes(user)
            output.bytes(key)
        }
        write(value.seatList)
    }

    private mutating func write(_ seats: some Collection<SeatIndex>) {
        output.varint(UInt64(seats.count))
        for seat in seats { output.varint(UInt64(seat.rawValue)) }
    }

    mutating func enumCase<Case: RawRepresentable<UInt8>>(_: StaticString, _ value: inout Case) {
        output.u8(value.rawValue)
    }

    mutating func optional<Value: FieldValue>(_ name: StaticString, _ value: inout Value?) {
        // An optional `UInt32` is stored plus one, and 0 stands for nil.
        if let number = value as? UInt32 { return output.varint(UInt64(number) + 1) }
        output.u8(value == nil ? 0 : 1)
        value?.visit(name, &self)
    }

    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count: Int?
    ) {
        if count == nil { output.varint(UInt64(values.count)) }
        for index in values.indices { values[index].visit(name, &self) }
    }

    mutating func require(_: Bool) {}
}

/// Measures how much space a command takes in an entry, and the feature level that a node needs to
/// read it. A release that adds a command or a field has a new level. For example, a command of
/// level 1 needs level 9 if it sets a field that level 9 has added.
struct CommandMeasure: CommandVisitor {
    typealias Failure = Never

    /// At least as many bytes as `CommandWriter` writes. A length or a seat is a varint of up to 5
    /// bytes.
    private(set) var bytesMax = 0
    private(set) var level = FeatureLevel.v1

    mutating func begin(_ kind: CommandKind, of _: ShardID) {
        bytesMax += 3
        level = max(level, kind.level)
    }

    /// Visits a field that the level `first` has added to an existing command.
    mutating func added<Value: FieldValue>(
        _ number: UInt8, _ name: StaticString, _ value: inout Value?, since first: FeatureLevel
    ) {
        if value != nil { level = max(level, first) }
        numbered(number, name, &value)
    }

    mutating func number<Number: FixedWidthInteger>(_: StaticString, _: inout Number) {
        bytesMax += Number.bitWidth / 8 + 1
    }

    mutating func flag(_: StaticString, _: inout Bool) { bytesMax += 1 }
    mutating func time(_: StaticString, _: inout WallTime) { bytesMax += 8 }
    mutating func text(_: StaticString, _ value: inout String) { bytesMax += value.utf8.count + 5 }
    mutating func bytes(_: StaticString, _ value: inout [UInt8]) { bytesMax += value.count + 5 }
    mutating func digest(_: StaticString, _: inout Digest256) { bytesMax += 32 }
    mutating func id<Kind>(_: StaticString, _: inout ResourceID<Kind>) { bytesMax += 16 }
    mutating func seats(_: StaticString, _ value: inout [SeatIndex]) {
        bytesMax += value.count * 5 + 5
    }
    mutating func details(_ value: inout HoldDetails) {
        bytesMax += value.withStrings { $0.count + $1.count } + value.seatList.count * 5 + 3 * 5
    }
    mutating func enumCase<Case: RawRepresentable<UInt8>>(_: StaticString, _: inout Case) {
        bytesMax += 1
    }
    mutating func optional<Value: FieldValue>(_ name: StaticString, _ value: inout Value?) {
        bytesMax += 1
        value?.visit(name, &self)
    }
    mutating func list<Value: FieldValue>(
        _ name: StaticString, _ values: inout [Value], count _: Int?
    ) {
        bytesMax += 5
        for index in values.indices { values[index].visit(name, &self) }
    }
    mutating func require(_: Bool) {}
}

extension ByteWriter {
    /// Appends the commands in the log's format.
    package consuming func appending(_ commands: [Command]) -> ByteWriter {
        var writer = CommandWriter(self)
        for command in commands { command.visit(&writer) }
        return writer.output
    }
}

extension CommandRecord {
    /// The level that a program needs to read the record.
    package var featureLevel: FeatureLevel {
        var measure = CommandMeasure()
        measure.visit(self, .system)
        return measure.level
    }
}

extension Command {
    /// The level that a program needs to read the command. A leader proposes the command only once
    /// all members support that level (see `NodeCore.members`).
    package var featureLevel: FeatureLevel {
        // A layout with aisles, accessible seats or standing places needs level 8.
        if case .system(.importVenuePart(let part)) = self, part.part == 0,
            LayoutCodec.hasMarks(part.bytes)
        {
            return .v8
        }
        return measure.level
    }

    /// An upper bound of the command's size in the log.
    package var encodedBytesMax: Int { measure.bytesMax }

    var measure: CommandMeasure {
        var measure = CommandMeasure()
        visit(&measure)
        return measure
    }
}
