import Glibc
import Inventory
import Primitives

/// One row of the SQLite table `hold_blocks`, which stores 16 holds with consecutive numbers. Such
/// holds begin, end and are forgotten at about the same time, and writing one more row takes SQLite
/// as long as writing ten more holds within a row.
///
/// The text is a JSON array with a line for each hold, so that one can be changed without parsing
/// the others. A line is the hold's own array (`HoldRow+JSON.swift`), or `null` for a forgotten
/// hold.
struct HoldBlock {
    /// More would make changing a single hold slower, because the others are rewritten with it.
    static let holdCount: UInt64 = 16
    /// The line of a hold that is forgotten, or never existed.
    static let emptyLine = Array("null".utf8)
    /// The length of a line's beginning, `["hold_…"`, which identifies the hold.
    private static let idSize = HoldID.textLength + 3

    private(set) var lines: [[UInt8]] = []

    init() {}

    /// Nil if the text is not a block.
    init?(text: UnsafeBufferPointer<UInt8>) {
        lines.reserveCapacity(Int(Self.holdCount))
        var rest = text
        while let end = rest.firstLineEnd {
            // The first line begins with `[` and the others with a comma. A lone `]` follows them.
            guard rest[0] == Self.opening(ofLine: lines.count) else { return nil }
            lines.append(Array(rest.extracting(1..<end)))
            rest = rest.extracting((end + 1)...)
        }
        guard rest.elementsEqual(CollectionOfOne(UInt8(ascii: "]"))),
            lines.count <= Self.holdCount
        else { return nil }
    }

    /// The column's value.
    var text: [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(lines.reduce(1) { $0 + $1.count + 2 })
        for (index, line) in lines.enumerated() {
            text.append(Self.opening(ofLine: index))
            text.append(contentsOf: line)
            text.append(UInt8(ascii: "\n"))
        }
        text.append(UInt8(ascii: "]"))
        return text
    }

    private static func opening(ofLine index: Int) -> UInt8 {
        index == 0 ? UInt8(ascii: "[") : UInt8(ascii: ",")
    }

    /// Whether no hold is left.
    var isEmpty: Bool { lines.allSatisfy { $0 == Self.emptyLine } }

    /// A hold's slot in its block.
    private static func slot(of number: UInt64) -> Int { Int(number % holdCount) }
    /// The number of the first hold in the same block.
    static func firstNumber(with number: UInt64) -> UInt64 { number - number % holdCount }

    /// What a slot contained before `put` stored a hold in it.
    enum PreviousContent {
        /// The slot is after the last line.
        case end
        case forgotten
        case sameHold
        case otherHold
    }

    mutating func put(_ row: HoldRow) -> PreviousContent {
        let index = Self.slot(of: row.number)
        let line = row.json
        if index >= lines.count {
            lines += repeatElement(Self.emptyLine, count: index - lines.count)
            lines.append(line)
            return .end
        }
        let before = lines[index]
        lines[index] = line
        if before == Self.emptyLine { return .forgotten }
        return before.starts(with: line.prefix(Self.idSize)) ? .sameHold : .otherHold
    }

    /// False when the hold is not there.
    mutating func forget(_ number: UInt64) -> Bool {
        let index = Self.slot(of: number)
        guard index < lines.count, lines[index] != Self.emptyLine else { return false }
        lines[index] = Self.emptyLine
        return true
    }
}

extension UnsafeBufferPointer<UInt8> {
    fileprivate var firstLineEnd: Int? {
        guard let start = baseAddress, let end = memchr(start, 0x0A, count) else { return nil }
        return UnsafeRawPointer(end) - UnsafeRawPointer(start)
    }
}
