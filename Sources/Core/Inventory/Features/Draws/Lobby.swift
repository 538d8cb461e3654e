package import Primitives

/// The people who joined before the sale opened, and the random order that a draw gives them. Each
/// has an *entry*, which is a line in a public list. The order depends on the list's SHA-256, which
/// is computed as people join, so closing the lobby costs nothing even with a million entries.
///
/// A *place* is a position in order of arrival, and a *rank* is a position in the drawn order.
struct Lobby: Sendable {
    private var runningHash = SHA256()
    private(set) var count: UInt32 = 0
    /// The SHA-256 of the public list of entries. Nil until the list is complete.
    private(set) var digest: Digest256?
    private var order: Shuffle?

    /// Adds a line of the public list, which ends with its newline.
    mutating func append(line: [UInt8]) {
        runningHash.update(line)
        count += 1
    }

    /// Adds an entry whose line is only this hash.
    mutating func append(_ entry: Digest256) {
        // 64 hexadecimal digits and a newline.
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 65) { line in
            Hex.writeHex(entry, to: line)
            line[64] = UInt8(ascii: "\n")
            runningHash.update(UnsafeRawBufferPointer(line))
        }
        count += 1
    }

    mutating func close() { digest = runningHash.finish() }

    /// Determines the order.
    /// - Parameters:
    ///   - secret: the secret whose hash was published in advance.
    ///   - value: the public random value of the draw's beacon, if it arrived in time.
    mutating func draw(_ secret: Digest256, _ value: Digest256?) {
        let parts = [secret, digest, value].compactMap { $0 }
        order = Shuffle(key: SHA256.digest(parts.flatMap(\.bytes)), count: count)
    }

    /// Nil until the draw has taken place.
    func rank(of place: UInt32) -> UInt32? { order?.rank(of: place) }

    /// The reverse of `rank(of:)`.
    func place(at rank: UInt32) -> UInt32? { order?.place(at: rank) }
}

extension ResourceID {
    /// The hash that represents the id in a public list. The id's owner can recognise it, but
    /// nobody can use it as an id.
    package var publicHash: Digest256 {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.textLength) { text in
            writeID(to: text)
            var hash = SHA256()
            hash.update(UnsafeRawBufferPointer(text))
            return hash.finish()
        }
    }
}
