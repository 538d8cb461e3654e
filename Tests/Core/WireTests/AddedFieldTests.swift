import Primitives
import Testing

@testable import Inventory

/// `RevokeKey`, as a later version with two more fields would have it.
private struct LaterCommand: CommandRecord, Equatable {
    var released = RevokeKey.blank
    var note: String?
    var limit: UInt32??

    static let blank = Self()
    static let level = FeatureLevel(rawValue: 99)
    var kindInLog: CommandKind { released.kindInLog }

    mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try released.visitFields(of: kind, &visitor) }

    mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "note", &note, since: .current)
        try visitor.added(2, "limit", &limit, since: Self.level)
    }
}

private func bytes(of record: some CommandRecord) -> [UInt8] {
    var writer = CommandWriter(ByteWriter(capacity: 0))
    writer.visit(record, .system)
    return writer.output.bytes
}

private func reader(of bytes: some Sequence<UInt8>) throws -> CommandReader {
    try CommandReader(batch: [1] + bytes, version: 1, bytesMax: 100)
}

@Suite struct AddedFieldTests {
    private let released = bytes(of: RevokeKey.blank)

    @Test func commandWithoutAddedFieldsKeepsItsBytesAndLevel() {
        #expect(bytes(of: LaterCommand()) == released)
        #expect(LaterCommand().featureLevel == RevokeKey.blank.featureLevel)
    }

    @Test func addedFieldsFollowTheirCommandAndRaiseItsLevel() {
        let both = LaterCommand(note: "a", limit: 6)
        #expect(bytes(of: both) == released + [0x81, 1, 0x61, 0x82, 7])
        #expect(both.featureLevel == LaterCommand.level)
        #expect(LaterCommand(note: "").featureLevel == .current)
    }

    @Test(arguments: [nil, "", "a"] as [String?], [.none, .some(nil), 0] as [UInt32??])
    func addedFieldsAreReadBackBeforeTheNextCommand(note: String?, limit: UInt32??) throws {
        let command = LaterCommand(note: note, limit: limit)
        var reader = try reader(of: bytes(of: command).dropFirst(3) + released)
        #expect(try reader.read(.revokeKey) == command)
        #expect(try reader.command() == .system(.keys(.revoke(.blank))))
    }

    @Test func programStopsAtAnAddedFieldThatItDoesNotKnow() throws {
        var reader = try reader(of: bytes(of: LaterCommand(note: "a")))
        _ = try reader.command()
        #expect(throws: CommandCodecError.unknownCommand(kind: 0x81)) { try reader.command() }
    }

    @Test func noKindLooksLikeTheTagOfAnAddedField() {
        #expect((tag(ofAddedField: 0)...UInt8.max).compactMap(CommandKind.init) == [])
    }
}
