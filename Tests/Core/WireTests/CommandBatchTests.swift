import Inventory
import Primitives
import Raft
import Testing
import Wire

private func batch(_ commands: [Command]) -> CommandBatch {
    CommandBatch(stamp: WallTime(1_234_567_890_123), level: .v3, commands: commands)
}

private func error(_ bytes: [UInt8]) -> CommandCodecError? {
    do throws(CommandCodecError) {
        _ = try CommandBatch(decoding: bytes)
        return nil
    } catch { return error }
}

@Test func everyCommandSurvivesItsEncoding() throws {
    for command in CommandSamples.all {
        let bytes = batch([command]).encoded()
        #expect(try CommandBatch(decoding: bytes) == batch([command]))
    }
    let all = batch(CommandSamples.all)
    #expect(try CommandBatch(decoding: all.encoded()) == all)
    #expect(try CommandBatch(decoding: batch([]).encoded()) == batch([]))
}

@Test func theSizeEstimateOfABatchIsNeverTooLow() {
    for command in CommandSamples.all {
        let bytes = batch([command]).encoded().count
        #expect(
            bytes <= CommandBatch.overheadBytesMax + CommandBatch.encodedBytesMax(of: command))
    }
    #expect(batch([]).encoded().count == CommandBatch.overheadBytesMax)
}

@Test func aVenuesPartFitsAnEntry() {
    let part = ImportVenuePart(
        venue: CommandSamples.venue, part: 0, count: 1,
        bytes: [UInt8](repeating: 1, count: ImportVenuePart.bytesMax))
    let bytes = batch([.system(.importVenuePart(part))]).encoded()
    #expect(bytes.count <= Entry.dataBytesMax)
}

@Test func aHoldIsSmall() {
    let hold = HoldSeats(
        event: CommandSamples.id(1), hold: CommandSamples.id(2), user: "user-1234",
        key: "5bbaa50f-db62-4885-8f7a-7ff0aa0cd001", seats: [SeatIndex(70_000), SeatIndex(70_001)],
        ttlSeconds: nil)
    let bytes = batch([.shard(ShardID(5), .hold(hold))]).encoded()
    #expect(bytes.count - CommandBatch.overheadBytesMax == 3 + 32 + 10 + 37 + 7 + 1)
}

@Test func theBytesOfABatchArePinned() {
    let release = Command.shard(
        ShardID(5), .releaseHold(HoldID(group: .first, shard: ShardID(5), bits: 0x0102)))
    let expected: [UInt8] =
        [1, 3, 0, 0xCB, 0x04, 0xFB, 0x71, 0x1F, 0x01, 0, 0, 20, 0, 5, 2, 1]
        + [UInt8](repeating: 0, count: 14)
    #expect(batch([release]).encoded() == expected)
}

@Test func theStampIsReadWithoutDecodingTheCommands() {
    let bytes = batch(CommandSamples.all).encoded()
    #expect(CommandBatch.head(of: bytes)?.stamp == WallTime(1_234_567_890_123))
    #expect(CommandBatch.head(of: Array(bytes.prefix(10)))?.stamp == nil)
    #expect(CommandBatch.head(of: [3] + bytes.dropFirst())?.stamp == nil)
    #expect(CommandBatch.head(of: [])?.stamp == nil)
}

@Test func unknownCommandsAndVersionsHaveTheirOwnErrors() {
    var bytes = batch([CommandSamples.all[0]]).encoded()
    bytes[CommandBatch.overheadBytesMax] = 200
    #expect(error(bytes) == .unknownCommand(kind: 200))
    bytes[0] = 3
    #expect(error(bytes) == .unknownVersion(3))
}

private func batch(level: FeatureLevel = .v14, callsAt offsets: [Int]) -> CommandBatch {
    let step = Command.system(.expireDue(ExpireDue(limit: 1)))
    var batch = CommandBatch(stamp: WallTime(5), level: level, commands: [step, step])
    batch.calls = offsets.map { CommandBatch.Call(offset: $0, id: 7) }
    return batch
}

@Test func batchWithCallsKeepsItsBytes() throws {
    let (named, plain) = (batch(callsAt: [1]), batch(callsAt: []).encoded())
    let bytes = named.encoded()
    let calls = "01000000" + "01000000" + "07" + String(repeating: "00", count: 15)
    #expect(Hex.encode(bytes) == "020e000500000000000000" + calls + Hex.encode(Array(plain[11...])))
    #expect(try CommandBatch(decoding: bytes) == named)
    #expect(CommandBatch.calls(of: bytes) == named.calls)
    #expect(CommandBatch.head(of: bytes)?.stamp == WallTime(5))
}

@Test(arguments: [batch(callsAt: [2]), batch(callsAt: [1, 1]), batch(level: .v13, callsAt: [0])])
func callsThatNoLeaderWritesAreInvalid(_ batch: CommandBatch) {
    #expect(error(batch.encoded()) != nil)
}

@Test func aCommandOfTheWrongShardIsInvalid() {
    var bytes = batch([.shard(ShardID(5), .expireDue(ExpireDue(limit: 1)))]).encoded()
    bytes[CommandBatch.overheadBytesMax + 2] = ShardID.system.rawValue
    #expect(error(bytes) == .invalidValue(kind: 28))
    bytes = batch([.system(.expireDue(ExpireDue(limit: 1)))]).encoded()
    bytes[CommandBatch.overheadBytesMax + 2] = 5
    #expect(error(bytes) == .invalidValue(kind: 4))
}

/// That version did not say how long ended holds are remembered, so its expiry forgets none.
@Test func anExpiryOfAnEarlierVersionIsRead() throws {
    let step = ExpireDue(limit: 77, replayWindowSeconds: .max)
    let expiry = Command.shard(ShardID(5), .expireDue(step))
    let start = batch([]).encoded()
    #expect(try CommandBatch(decoding: start + [25, 0, 5, 77]).commands == [expiry])
}

@Test func truncatedBatchesAreErrorsOrEndBetweenCommands() throws {
    let bytes = batch(CommandSamples.all).encoded()
    var whole = 0
    // A command also seems whole before the tag of an added field, which has the highest bit.
    for length in 0..<bytes.count {
        let start = Array(bytes[..<length])
        if let shorter = try? CommandBatch(decoding: start), bytes[length] < 0x80 {
            whole += 1
            #expect(shorter.commands == Array(CommandSamples.all.prefix(shorter.commands.count)))
        }
    }
    // Entries are checksummed; a batch may only seem whole where a command ends.
    #expect(whole == CommandSamples.all.count)
}

@Test func flippedBitsNeverTrap() {
    var rejected = 0
    for command in CommandSamples.all {
        let bytes = batch([command]).encoded()
        for bit in 0..<(bytes.count * 8) {
            var damaged = bytes
            damaged[bit / 8] ^= 1 << UInt8(bit % 8)
            guard let decoded = try? CommandBatch(decoding: damaged) else {
                rejected += 1
                // Safe to skip: damage may be rejected, and `rejected` is checked below.
                continue
            }
            if decoded == batch([command]) { Issue.record("bit \(bit) of \(command)") }
        }
    }
    #expect(rejected > 0)
}

@Test func noiseNeverTraps() {
    var random = PRNG(seed: 8)
    for _ in 0..<5_000 {
        var bytes = batch([]).encoded()
        for _ in 0..<random.next(in: 0...80) {
            bytes.append(UInt8(truncatingIfNeeded: random.next() >> random.next(below: 60)))
        }
        // Safe to skip: noise may be refused, and a trap fails the test.
        if let decoded = try? CommandBatch(decoding: bytes) {
            #expect((try? CommandBatch(decoding: decoded.encoded())) == decoded)
        }
    }
}
