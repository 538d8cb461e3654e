/// Finds the seats of a row by their labels, using open addressing with linear probing (Knuth,
/// volume 3, 6.4, algorithm L). It is filled one label at a time, because sorting a row of 200,000
/// would block the node's thread for too long. A label's *appearance* is its form without the
/// differences that nobody can see, as `Lookalikes.swift` explains.
struct LabelTable: Sendable {
    /// Positions in the row. At most three of four slots are in use.
    private var slots: [UInt32]
    /// For labels whose appearance differs from their spelling.
    private var lookalikes = LookalikeTable()
    private static let vacant = UInt32.max

    /// An empty table for this many labels. Ranges have none.
    init(labelCount: Int) {
        slots = Array(repeating: Self.vacant, count: Self.slotCount(for: labelCount))
    }

    /// The table of a whole row.
    init(of seats: RowSeats) {
        switch seats {
        case .range: self.init(labelCount: 0)
        case .labels(let labels):
            self.init(labelCount: labels.count)
            for position in labels.indices { insert(at: position, of: labels) }
        }
    }

    static func slotCount(for labelCount: Int) -> Int {
        guard labelCount > 0 else { return 0 }
        var count = 2
        while count * 3 < labelCount * 4 { count *= 2 }
        return count
    }

    /// Adds the label at a position. All labels before it must already be there.
    mutating func insert(at position: Int, of labels: [String]) {
        var label = labels[position]
        var slot = label.withUTF8 { firstSlot(of: $0) }
        while slots[slot] != Self.vacant { slot = (slot + 1) & (slots.count - 1) }
        slots[slot] = UInt32(position)
        if let appearance = label.appearanceIfDifferent {
            lookalikes.insert(appearance, at: position, of: labels, slotCount: slots.count)
        }
    }

    /// The first position with exactly this label, among those that were added.
    func position(of label: UnsafeBufferPointer<UInt8>, in labels: [String]) -> Int? {
        guard !slots.isEmpty else { return nil }
        var slot = firstSlot(of: label)
        while slots[slot] != Self.vacant {
            let position = Int(slots[slot])
            if labels[position].utf8.elementsEqual(label) { return position }
            slot = (slot + 1) & (slots.count - 1)
        }
        return nil
    }

    /// The positions of labels with this appearance. If there are several, two of them are enough
    /// to show that.
    func positions(lookingLike appearance: [UInt8], in labels: [String]) -> [Int] {
        // Labels that are spelled as they look are found by their bytes.
        let exact = appearance.withUnsafeBufferPointer { position(of: $0, in: labels) }
        return (exact.map { [$0] } ?? []) + lookalikes.positions(of: appearance, in: labels)
    }

    private func firstSlot(of label: UnsafeBufferPointer<UInt8>) -> Int {
        Int(truncatingIfNeeded: KeyHash.ofLabel(label)) & (slots.count - 1)
    }
}

/// Finds the seats of a row by their labels' appearance. Few halls have labels that need this, and
/// the others pay nothing for it.
private struct LookalikeTable: Sendable {
    /// The lower half is a position in the row. The upper half has 32 bits of the hash of its
    /// label's appearance, to rule most other labels out.
    private var slots: [UInt64] = []
    private static let vacant = UInt64.max

    /// If several labels look the same, only two are kept, because that already shows that the
    /// appearance is ambiguous.
    mutating func insert(
        _ appearance: [UInt8], at position: Int, of labels: [String], slotCount: Int
    ) {
        if slots.isEmpty { slots = Array(repeating: Self.vacant, count: slotCount) }
        let (slot, alike) = search(appearance, in: labels)
        guard alike.count < 2 else { return }
        slots[slot] = hash(of: appearance) & ~0xFFFF_FFFF | UInt64(position)
    }

    func positions(of appearance: [UInt8], in labels: [String]) -> [Int] {
        slots.isEmpty ? [] : search(appearance, in: labels).alike
    }

    /// The labels with this appearance, at most two, and the free slot for another one.
    private func search(_ appearance: [UInt8], in labels: [String]) -> (slot: Int, alike: [Int]) {
        let hash = hash(of: appearance)
        var slot = Int(truncatingIfNeeded: hash) & (slots.count - 1)
        var alike: [Int] = []
        while slots[slot] != Self.vacant, alike.count < 2 {
            let position = Int(slots[slot] & 0xFFFF_FFFF)
            if slots[slot] >> 32 == hash >> 32, labels[position].appearance == appearance {
                alike.append(position)
            }
            slot = (slot + 1) & (slots.count - 1)
        }
        return (slot, alike)
    }

    private func hash(of appearance: [UInt8]) -> UInt64 {
        appearance.withUnsafeBufferPointer { KeyHash.ofLabel($0) }
    }
}
