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
// each as `CommandWriter` writes it.
extension CommandBatch {
    private static let version: UInt8 = 1
    /// The size of a batch without its commands.
    package static let overheadBytesMax = 11

    /// An upper bound for the command's size in a batch, for filling batches.
    package static func encodedBytesMax(of command: Command) -> Int { command.encodedBytesMax }

    /// - Parameter commandBytesMax: the size of all commands, if known. It saves reallocations.
    package func encoded(commandBytesMax: Int = 0) -> [UInt8] {
        var output = ByteWriter(capacity: Self.overheadBytesMax + commandBytesMax)
        output.u8(Self.version)
        output.u16(featureLevel.rawValue)
        output.i64(stamp.rawValue)
        return output.appending(commands).bytes
    }

    package init(decoding bytes: [UInt8]) throws(CommandCodecError) {
        var reader = try Self.reader(of: bytes)
        (featureLevel, stamp) = try reader.batchHeader()
        guard featureLevel <= .current else { throw .unknownLevel(featureLevel) }
        commands = []
        while reader.hasMore { commands.append(try reader.command()) }
    }

    private static func reader(of bytes: [UInt8]) throws(CommandCodecError) -> CommandReader {
        try CommandReader(batch: bytes, version: version, bytesMax: Entry.dataBytesMax)
    }

    /// Reads only the feature level and the stamp. Nil if the bytes don't begin like a batch.
    package static func head(
        of bytes: [UInt8]
    ) -> (level: FeatureLevel, stamp: WallTime)? {
        guard var reader = try? reader(of: bytes) else { return nil }
        return try? reader.batchHeader()
    }
}
