import Glibc
import HTTPProtocol
import Primitives

/// A waiting room as the cluster shows it to everybody. The API calls it a queue.
struct QueueAnswer: Hashable, Sendable {
    /// The public data of the random draw that orders the people who joined before the sale.
    struct Draw: Hashable, Sendable {
        /// The SHA-256 of `secret`, which is published beforehand.
        var commitment: [UInt8] = []
        /// Empty until the draw has taken place.
        var secret: [UInt8] = []
        var entriesDigest: [UInt8] = []
        /// The public random value that went into the draw. Empty if it uses none.
        var beaconValue: [UInt8] = []
    }

    var state: String
    /// The highest number that has been admitted.
    var serving: Int
    var draw: Draw?

    /// Nil if the body doesn't describe a waiting room.
    init?(_ body: [UInt8]) {
        guard let queue = try? JSONValue(parsing: body), let state = queue["state"]?.text,
            let serving = queue["serving"]?.integer
        else { return nil }
        self.state = state
        self.serving = Int(serving)
        draw = queue["draw"].map {
            Draw(
                commitment: Self.bytes($0["commitment"]) ?? [],
                secret: Self.bytes($0["secret"]) ?? [],
                entriesDigest: Self.bytes($0["entries_digest"]) ?? [],
                beaconValue: Self.bytes($0["beacon"]?["value"]) ?? [])
        }
    }

    private static func bytes(_ value: JSONValue?) -> [UInt8]? {
        (value?.text).flatMap { Hex.decode($0.utf8) }
    }
}

/// Finds the waiting room's updates in an event stream that arrives in pieces (WHATWG HTML, 9.2.6:
/// events are lines of fields). Everything else is skipped without being stored.
struct QueueScan: Sendable {
    private static let name = Array("event: queue".utf8)
    private static let data = Array("data: ".utf8)
    private static var lineBytesMax: Int { 1_024 }

    /// The start of a line whose end hasn't arrived yet.
    private var line: [UInt8] = []
    private var isQueue = false

    /// Reads the next piece, and returns the latest update in it, if any.
    mutating func read(_ bytes: Span<UInt8>) -> QueueAnswer? {
        var latest: QueueAnswer?
        var start = 0
        while start < bytes.count {
            let rest = bytes.extracting(droppingFirst: start)
            let end = rest.firstIndex(of: UInt8(ascii: "\n"))
            let part = rest.extracting(first: end ?? rest.count)
            line += [UInt8](
                copying: part.extracting(
                    first: min(part.count, Self.lineBytesMax - line.count)))
            guard let end else { break }
            if isQueue, line.starts(with: Self.data) {
                latest = QueueAnswer(Array(line.dropFirst(Self.data.count))) ?? latest
            }
            if !line.starts(with: Self.data) { isQueue = line == Self.name }
            line.removeAll(keepingCapacity: true)
            start += end + 1
        }
        return latest
    }
}

extension Span<UInt8> {
    fileprivate func firstIndex(of byte: UInt8) -> Int? {
        withUnsafeBytes { bytes in
            guard let start = bytes.baseAddress else { return nil }
            return memchr(start, Int32(byte), bytes.count).map { UnsafeRawPointer($0) - start }
        }
    }
}
