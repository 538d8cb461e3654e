// The format of a log entry's data. The leader puts many commands into one entry, together with its
// time and its feature level, which says which version's rules apply to them.

package import Inventory
package import Primitives
import Raft

/// The data of a `commands` entry: a time stamp, and the commands that were proposed together.
package struct CommandBatch: Hashable, Sendable {
    /// The leader's clock when it made the entry. Later entries never have an earlier stamp.
    package var stamp: WallTime
    /// The level that a program needs to read the batch. Its rules are those by which the batch is
    /// applied.
    package var featureLevel: FeatureLevel
    package var commands: [Command]
    /// In the order of their commands.
    package var calls: [Call] = []

    /// Names the call that has asked for one of the commands, so that no later leader repeats it.
    package struct Call: Hashable, Sendable {
        /// The command's position in `commands`.
        package var offset: Int
        package var id: UInt128
        package init(offset: Int, id: UInt128) {
            self.offset = offset
            self.id = id
        }
    }

    /// - Parameter level: the level that every member supports, as far as the leader knows. If a
    ///   command needs a higher level, the batch gets that one.
    package init(stamp: WallTime, level: FeatureLevel, commands: [Command]) {
        self.stamp = stamp
        // `.current` is the highest level that this program knows. Usually all members have it, and
        // then the commands needn't be examined.
        featureLevel =
            level >= .current ? level : commands.reduce(level) { max($0, $1.featureLevel) }
        self.commands = commands
    }
}

// An entry's data, version 1: version (u8), feature level (u16), stamp (i64), then all commands,
// each as `CommandWriter` writes it. A batch with calls has version 2, from level 14. Before its
// commands are the number of calls (u32), and each call's offset (u32) and id (u128).
extension CommandBatch {
    private static let version: UInt8 = 1
    private static let versionWithCalls: UInt8 = 2
    /// A call, and the number of calls in case it is the first.
    private static let callBytesMax = 24
    /// The size of a batch without its commands and calls.
    package static let overheadBytesMax = 11

    /// An upper bound for the size of the command and its call, for filling batches.
    package static func encodedBytesMax(of command: Command) -> Int {
        command.encodedBytesMax + callBytesMax
    }

    /// - Parameter commandBytesMax: the size of all commands, if known. It saves reallocations.
    package func encoded(commandBytesMax: Int = 0) -> [UInt8] {
        var output = ByteWriter(capacity: Self.overheadBytesMax + commandBytesMax)
        output.u8(calls.isEmpty ? Self.version : Self.versionWithCalls)
        output.u16(featureLevel.rawValue)
        output.i64(stamp.rawValue)
        if !calls.isEmpty { output.u32(UInt32(calls.count)) }
        for call in calls {
            output.u32(UInt32(call.offset))
            output.u128(call.id)
        }
        return output.appending(commands).bytes
    }

    package init(decoding bytes: [UInt8]) throws(CommandCodecError) {
        var reader = try Self.reader(of: bytes)
        (featureLevel, stamp) = try reader.batchHeader()
        guard featureLevel <= .current else { throw .unknownLevel(featureLevel) }
        let hasCalls = bytes[0] == Self.versionWithCalls
        if hasCalls { calls = try reader.read(Self.readCalls) }
        commands = []
        while reader.hasMore { commands.append(try reader.command()) }
        guard hasCalls else { return }
        guard featureLevel.hasCallsInEntries, let last = calls.last, last.offset < commands.count,
            zip(calls, calls.dropFirst()).allSatisfy({ $0.offset < $1.offset })
        else { throw .unknownVersion(Self.versionWithCalls) }
    }

    private static func reader(of bytes: [UInt8]) throws(CommandCodecError) -> CommandReader {
        try CommandReader(
            batch: bytes, version: bytes.first == versionWithCalls ? versionWithCalls : version,
            bytesMax: Entry.dataBytesMax)
    }

    private static func readCalls(_ input: inout ByteReader) throws(ByteReaderError) -> [Call] {
        var calls: [Call] = []
        for _ in 0..<(try input.u32()) {
            calls.append(Call(offset: Int(try input.u32()), id: try input.u128()))
        }
        return calls
    }

    /// Reads only the feature level and the stamp. Nil if the bytes don't begin like a batch.
    package static func head(
        of bytes: [UInt8]
    ) -> (level: FeatureLevel, stamp: WallTime)? {
        guard var reader = try? reader(of: bytes) else { return nil }
        return try? reader.batchHeader()
    }

    /// Reads only the calls.
    package static func calls(of bytes: [UInt8]) -> [Call] {
        guard bytes.first == versionWithCalls, var reader = try? reader(of: bytes),
            (try? reader.batchHeader()) != nil
        else { return [] }
        return (try? reader.read(readCalls)) ?? []
    }
}
