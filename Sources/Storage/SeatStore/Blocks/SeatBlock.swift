import Inventory
import Primitives

/// One row of the SQLite table `seat_blocks`, which stores 64 neighbouring seats. Buyers want seats
/// side by side, and writing one more row takes SQLite as long as writing sixty more seats within a
/// row.
///
/// Each seat has an *image* of 15 bytes: a letter for its state, 6 digits for its version and 8 for
/// its hold's number. For example, `h00000100000005` is held, at version 1, by hold 5. The width is
/// fixed, so that SQL can read one seat without the others. Digits are of base 64, from `0` to `o`
/// in ASCII order, so a page holds twice as many seats as with decimal digits.
struct SeatBlock {
    /// A power of two, so that the lowest bits of a seat's key are its slot in the block.
    static let seatCount = 64
    /// The positions of the state, the version and the hold in an image.
    static let letter = 0..<1
    static let version = 1..<7
    /// The hold's number; 0 for none.
    static let hold = 7..<15
    static let imageSize = 15
    static let digitBits = 6
    private static let zero = UInt8(ascii: "0")

    /// The column's value.
    private(set) var bytes: [UInt8]

    /// Seats that nothing has happened to.
    static let untouched: SeatBlock = {
        var image = [SeatState.available.letter]
        image += repeatElement(zero, count: imageSize - 1)
        return SeatBlock(Array(repeatElement(image, count: seatCount).joined()))
            ?? { invariantFailure("an image is not \(imageSize) bytes") }()
    }()

    /// Nil when the size is wrong.
    init?(_ bytes: [UInt8]) {
        guard bytes.count == Self.seatCount * Self.imageSize else { return nil }
        self.bytes = bytes
    }

    /// The seat in this slot. Nil if its bytes are not ones that `put` could have written.
    func image(at slot: Int) -> SeatImage? {
        bytes.withUnsafeBufferPointer { bytes in
            let image = bytes.extracting(Self.range(of: slot))
            guard let state = SeatState(letter: image[0]),
                let version = Self.number(image.extracting(Self.version)),
                version <= UInt32.max,
                let hold = Self.number(image.extracting(Self.hold))
            else { return nil }
            return SeatImage(
                state: state, version: UInt32(truncatingIfNeeded: version), holdNumber: hold)
        }
    }

    mutating func put(_ image: SeatImage, at slot: Int) {
        bytes.withUnsafeMutableBufferPointer { bytes in
            let text = bytes.extracting(Self.range(of: slot))
            text[0] = image.state.letter
            Self.put(UInt64(image.version), to: text.extracting(Self.version))
            Self.put(image.holdNumber, to: text.extracting(Self.hold))
        }
    }

    private static func range(of slot: Int) -> Range<Int> {
        let start = slot * imageSize
        return start..<start + imageSize
    }

    /// Nil if a character is not a digit.
    private static func number(_ digits: UnsafeBufferPointer<UInt8>) -> UInt64? {
        var number: UInt64 = 0
        for character in digits {
            let digit = character &- zero
            guard digit >> digitBits == 0 else { return nil }
            number = number << digitBits | UInt64(digit)
        }
        return number
    }

    private static func put(_ number: UInt64, to digits: UnsafeMutableBufferPointer<UInt8>) {
        var rest = number
        for index in digits.indices.reversed() {
            digits[index] = zero + UInt8(truncatingIfNeeded: rest & ((1 << digitBits) - 1))
            rest >>= digitBits
        }
        invariant(rest == 0, "INV-81: \(number) has more than \(digits.count) figures")
    }
}

extension SeatState {
    /// The state's letter in an image.
    var letter: UInt8 {
        switch self {
        case .available: UInt8(ascii: "a")
        case .held: UInt8(ascii: "h")
        case .paymentPending: UInt8(ascii: "p")
        case .booked: UInt8(ascii: "b")
        case .blocked: UInt8(ascii: "x")
        }
    }

    fileprivate init?(letter: UInt8) {
        switch letter {
        case Self.available.letter: self = .available
        case Self.held.letter: self = .held
        case Self.paymentPending.letter: self = .paymentPending
        case Self.booked.letter: self = .booked
        case Self.blocked.letter: self = .blocked
        default: return nil
        }
    }

    /// An SQL expression for the name of the state that a letter stands for.
    static func name(ofLetter letter: String) -> String {
        let cases = (available.rawValue...blocked.rawValue).compactMap { SeatState(rawValue: $0) }
            .map { "WHEN '\(Character(UnicodeScalar($0.letter)))' THEN '\($0.name)'" }
        return "CASE \(letter) \(cases.joined(separator: " ")) END"
    }
}
