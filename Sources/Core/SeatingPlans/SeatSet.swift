/// A set of seats' ids, for finding seats that a file lists twice. It remembers which insertion
/// added each id last.
///
/// Numbered seats are stored as bits, so that a range needs no text for each of its seats. For
/// example, `A-1` to `A-70` have the stem `A-`, and take two blocks: one for the numbers below 64,
/// and one for the rest.
struct SeatSet {
    /// Ids that an insertion found in the set.
    struct Repetition {
        /// The first of these ids.
        let id: String
        /// The tag that it was last inserted with.
        let tag: Int
        var count: Int
    }

    /// Up to 64 ids with the same stem, whose numbers differ only in their lowest six bits.
    private struct Block: Hashable {
        let stem: Int
        /// The number of digits if there are leading zeros, so that `07` differs from `7`.
        /// Otherwise 0, and -1 for an id without a number.
        let width: Int
        /// The block's lowest number, a multiple of 64.
        let number: Int
    }

    /// A number for each stem, which is the text before an id's number.
    private var stems: [String: Int] = [:]
    /// The ids in each block, as bit masks with the tag of their insertion. No two entries of a
    /// block have a bit in common, so a block has at most 64.
    private var blocks: [Block: [(bits: UInt64, tag: Int)]] = [:]

    /// Inserts the ids that consist of the prefix and a label.
    @discardableResult
    mutating func insert(_ labels: LabelRun, prefix: String = "", tag: Int = 0) -> Repetition? {
        let text = prefix + labels.stem
        let stem = stems[text, default: stems.count]
        if stem == stems.count { stems[text] = stem }
        var repetition: Repetition?
        Self.forEachBlock(of: labels, stem: stem) { block, bits, indices in
            var entries = blocks.removeValue(forKey: block) ?? []
            let repeated = entries.reduce(0) { $0 | $1.bits } & bits
            if repeated != 0 {
                // Some ids are in the set already. Report the first, count them all, and take them
                // away from their earlier entries.
                for index in indices where repetition == nil {
                    let bit = Self.bit(at: index, of: labels)
                    guard let entry = entries.first(where: { $0.bits & bit != 0 }) else { continue }
                    repetition = Repetition(id: prefix + labels[index], tag: entry.tag, count: 0)
                }
                repetition?.count += repeated.nonzeroBitCount
                entries = entries.map { ($0.bits & ~bits, $0.tag) }.filter { $0.bits != 0 }
            }
            entries.append((bits, tag))
            blocks[block] = entries
        }
        return repetition
    }

    /// Whether each label is in the set, without a prefix.
    func containsEach(of labels: LabelRun) -> [Bool] {
        var answers: [Bool] = []
        // An unknown stem gets the number -1, which no block has.
        Self.forEachBlock(of: labels, stem: stems[labels.stem] ?? -1) { block, _, indices in
            let known = blocks[block]?.reduce(0) { $0 | $1.bits } ?? 0
            answers += indices.lazy.map { known & Self.bit(at: $0, of: labels) != 0 }
        }
        return answers
    }

    private static func bit(at index: Int, of labels: LabelRun) -> UInt64 {
        1 << UInt64((labels.number(at: index) ?? 0) % 64)
    }

    /// Calls `visit` with each block that has labels, their bits, and their indices in the run.
    private static func forEachBlock(
        of labels: LabelRun, stem: Int, _ visit: (Block, UInt64, Range<Int>) -> Void
    ) {
        // Numbers below this one have leading zeros: 100 for a width of 3.
        let firstUnpadded =
            labels.width == 0 ? 0 : (1..<labels.width).reduce(1) { power, _ in power * 10 }
        var index = 0
        while index < labels.count {
            guard let number = labels.number(at: index) else {
                return visit(Block(stem: stem, width: -1, number: 0), 1, 0..<1)
            }
            let base = number / 64 * 64
            let isPadded = number < firstUnpadded
            // The block covers `low..<high`. Padded and unpadded numbers are in separate blocks.
            let low = isPadded ? base : max(base, firstUnpadded)
            let high = isPadded ? min(base + 64, firstUnpadded) : base + 64
            // `space` is the distance to the block's edge, in the run's direction. The run's labels
            // at `index..<end` lie within it.
            let space = labels.step > 0 ? high - 1 - number : number - low
            let end = min(labels.count, index + space / abs(labels.step) + 1)
            // Consecutive numbers are a mask of consecutive bits, which needs no loop.
            let bits =
                labels.step == 1
                ? (UInt64.max >> (64 - (end - index))) << (number - base)
                : (index..<end).reduce(0) { $0 | bit(at: $1, of: labels) }
            let block = Block(stem: stem, width: isPadded ? labels.width : 0, number: base)
            visit(block, bits, index..<end)
            index = end
        }
    }
}
