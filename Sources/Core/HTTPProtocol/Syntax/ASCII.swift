// Helpers for the ASCII grammars of HTTP and JSON: named bytes, classes of bytes, and comparisons
// that ignore case.

/// The bytes that have a meaning in HTTP and JSON.
enum ASCII {
    @inline(__always) static var tab: UInt8 { 0x09 }
    @inline(__always) static var lineFeed: UInt8 { 0x0A }
    @inline(__always) static var carriageReturn: UInt8 { 0x0D }
    @inline(__always) static var space: UInt8 { 0x20 }
    @inline(__always) static var quote: UInt8 { 0x22 }
    @inline(__always) static var percent: UInt8 { 0x25 }
    @inline(__always) static var comma: UInt8 { 0x2C }
    @inline(__always) static var slash: UInt8 { 0x2F }
    @inline(__always) static var colon: UInt8 { 0x3A }
    @inline(__always) static var semicolon: UInt8 { 0x3B }
    @inline(__always) static var equals: UInt8 { 0x3D }
    @inline(__always) static var question: UInt8 { 0x3F }
    @inline(__always) static var backslash: UInt8 { 0x5C }
}

extension UInt8 {
    /// `field-vchar`, SP or HTAB (RFC 9110 §5.5), the bytes that a field's value may contain.
    @inline(__always) var isFieldContent: Bool {
        (self >= 0x20 && self != 0x7F) || self == ASCII.tab
    }

    /// Optional whitespace, RFC 9110 §5.6.3.
    @inline(__always) var isBlank: Bool { self == ASCII.space || self == ASCII.tab }

    @inline(__always) var isDigit: Bool { self &- 0x30 < 10 }

    /// The value of a hexadecimal digit, or nil.
    @inline(__always) var hexadecimalValue: UInt8? {
        if isDigit { return self &- 0x30 }
        // Setting 0x20 makes a letter lower case, and 0x61 is `a`. The subtraction wraps, so one
        // comparison checks both ends of the range, as in `isDigit` and `lowercased`.
        let letter = (self | 0x20) &- 0x61
        return letter < 6 ? letter &+ 10 : nil
    }

    /// An ASCII letter in lower case. Any other byte is unchanged.
    @inline(__always) var lowercased: UInt8 {
        self &- 0x41 < 26 ? self | 0x20 : self
    }
}

/// Whether the bytes are this text, ignoring the case of ASCII letters. `lowercase` must have no
/// capital letters.
func equalsIgnoringCase(_ bytes: some Collection<UInt8>, _ lowercase: StaticString) -> Bool {
    guard bytes.count == lowercase.utf8CodeUnitCount else { return false }
    var expected = lowercase.utf8Start
    for byte in bytes {
        guard byte.lowercased == expected.pointee else { return false }
        expected += 1
    }
    return true
}

/// The bytes without spaces at either end.
func trimmingBlanks(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var slice = bytes
    while slice.first?.isBlank == true { slice.removeFirst() }
    while slice.last?.isBlank == true { slice.removeLast() }
    return slice
}

/// A set of bytes that a grammar names. Most bytes of a request's head are tested one by one, so a
/// test is only one lookup in a table. With a bit set that needs shifts, a request takes a fifth
/// more instructions (callgrind).
struct ASCIISet {
    private let bit: UInt8

    /// `tchar`, RFC 9110 §5.6.2: letters, digits and ``!#$%&'*+-.^_`|~``.
    @inline(__always) static var token: ASCIISet { ASCIISet(bit: 1) }

    /// The bytes of a request target: RFC 3986's unreserved, sub-delims and `:@/?%[]`.
    @inline(__always) static var target: ASCIISet { ASCIISet(bit: 2) }

    /// The bytes of `uri-host [":" port]`, RFC 3986 §3.2.2, without user information.
    @inline(__always) static var host: ASCIISet { ASCIISet(bit: 4) }

    /// RFC 3986 §2.3: bytes that never need escaping.
    @inline(__always) static var unreserved: ASCIISet { ASCIISet(bit: 8) }

    @inline(__always) func contains(_ byte: UInt8) -> Bool {
        // The table has an entry for every value of a byte.
        ASCIISet.table.utf8Start[Int(byte)] & bit != 0
    }

    /// A character for each byte value, sixteen in a row. Each is `@` (0x40) plus the bits of the
    /// sets that the byte is in: `@` is in none, `A` only in `token`, and `O` in all four. Unlike
    /// an array, a literal is in constant memory.
    private static var table: StaticString {
        """
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @G@AGGGGFFGGFOOB\
        OOOOOOOOOOFF@F@B\
        BOOOOOOOOOOOOOOO\
        OOOOOOOOOOOF@FAO\
        AOOOOOOOOOOOOOOO\
        OOOOOOOOOOO@A@O@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@\
        @@@@@@@@@@@@@@@@
        """
    }
}
