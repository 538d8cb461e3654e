import Primitives

/// Finds the payments in memory by the times of their movements. It isn't part of the state, and
/// may have marks that no longer stand for a movement.
struct Timeline: Sendable {
    struct Mark: Comparable, Sendable {
        var at: WallTime
        var payment: PaymentIndex
        static func < (a: Mark, b: Mark) -> Bool { (a.at, a.payment) < (b.at, b.payment) }
    }

    typealias Change = (inout Timeline, Mark) -> Void

    /// Rising, and none is empty. Shelved orders come and go anywhere, so a single array would move
    /// megabytes for each.
    private var chunks: [[Mark]] = []
    private static let chunkCountMax = 510

    /// Where the mark is or belongs. There must be a chunk.
    private func place(of mark: Mark) -> (chunk: Int, slot: Int) {
        let chunk = max(0, chunks.partitionIndex { $0[0] > mark } - 1)
        return (chunk, chunks[chunk].partitionIndex { $0 >= mark })
    }

    mutating func insert(_ mark: Mark) {
        guard !chunks.isEmpty else { return chunks.append([mark]) }
        let (chunk, slot) = place(of: mark)
        if slot < chunks[chunk].count, chunks[chunk][slot] == mark { return }
        chunks[chunk].insert(mark, at: slot)
        guard chunks[chunk].count == Self.chunkCountMax else { return }
        let (full, half) = (chunks[chunk], Self.chunkCountMax / 2)
        chunks.replaceSubrange(chunk...chunk, with: [Array(full[..<half]), Array(full[half...])])
    }

    mutating func remove(_ mark: Mark) {
        guard !chunks.isEmpty else { return }
        let (chunk, slot) = place(of: mark)
        guard slot < chunks[chunk].count, chunks[chunk][slot] == mark else { return }
        chunks[chunk].remove(at: slot)
        if chunks[chunk].isEmpty { chunks.remove(at: chunk) }
    }

    func marks(from time: WallTime) -> some Sequence<Mark> {
        let first = chunks.partitionIndex { $0[$0.count - 1].at >= time }
        return chunks[first...].joined().lazy.drop { $0.at < time }
    }
}
