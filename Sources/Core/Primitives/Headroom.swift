// How full a node's disk or memory is. Nodes report this to each other, and the leader refuses new
// holds while there is too little space.

/// How much space is left on a node's disk, or in its memory. Raw values are the encoding on the
/// wire.
package enum Headroom: UInt8, Hashable, Sendable {
    case ample = 0
    /// Enough to finish what has begun, but nothing new should start.
    case scarce = 1
    /// Only the last reserve is left.
    case exhausted = 2
}

/// A node's memory, as its host measures it.
package struct MemoryUse: Hashable, Sendable {
    package var usedBytes: Int
    package var bytesMax: Int
    package init(usedBytes: Int, bytesMax: Int) {
        self.usedBytes = usedBytes
        self.bytesMax = bytesMax
    }

    /// Memory is scarce from here on. The rest is for payments, backups and the next start.
    package var scarceBytes: Int { bytesMax / 4 * 3 }
    /// Memory is exhausted from here on.
    package var exhaustedBytes: Int { bytesMax / 8 * 7 }
}
