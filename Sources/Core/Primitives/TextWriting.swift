// Writes text into byte arrays and buffers. Each call makes space once for everything that it
// writes.

extension [UInt8] {
    /// Appends the text's UTF-8 bytes.
    @inlinable package mutating func append(_ text: StaticString) {
        append(
            contentsOf: UnsafeBufferPointer(
                start: text.utf8Start, count: text.utf8CodeUnitCount))
    }

    /// Appends the text's UTF-8 bytes directly from its storage, at a tenth of the cost of
    /// iterating over its `utf8`.
    package mutating func appendUTF8(of text: String) {
        var text = text
        text.withUTF8 { append(contentsOf: $0) }
    }

    /// Appends a number's decimal digits, after a `-` if it is negative.
    @inlinable package mutating func appendDecimal(_ number: some FixedWidthInteger) {
        if number < 0 { append(UInt8(ascii: "-")) }
        appendDigits(of: UInt64(number.magnitude))
    }

    @usableFromInline mutating func appendDigits(of number: UInt64) {
        appendText(countMax: TextCursor.decimalLengthMax) { $0.put(digitsOf: number) }
    }

    /// Appends what `write` puts, which must not exceed `countMax` bytes.
    @inlinable @inline(__always) package mutating func appendText(
        countMax: Int, _ write: (inout TextCursor) -> Void
    ) {
        append(addingCapacity: countMax) { span in
            span.withUnsafeMutableBufferPointer { buffer, written in
                var cursor = TextCursor(buffer.extracting(..<countMax))
                write(&cursor)
                written = cursor.count
            }
        }
    }

    /// Appends `count` bytes. `write` must set all of them.
    @inlinable @inline(__always) package mutating func appendText(
        count: Int, _ write: (UnsafeMutableBufferPointer<UInt8>) -> Void
    ) {
        append(addingCapacity: count) { span in
            span.withUnsafeMutableBufferPointer { buffer, written in
                write(buffer.extracting(..<count))
                written = count
            }
        }
    }
}

/// Ends the process because a buffer is too small. This is a function of its own, so that its
/// message isn't inlined with every piece of text.
@usableFromInline @inline(never) func lacksSpace(for count: Int) -> Never {
    invariantFailure("no room for \(count) bytes")
}

/// Writes many short pieces of text into space that was made once. Each `append` to an array checks
/// its capacity and that it isn't shared, which costs more than copying a few bytes.
@usableFromInline package struct TextCursor {
    @usableFromInline let buffer: UnsafeMutableBufferPointer<UInt8>
    @usableFromInline var count = 0

    @inlinable init(_ buffer: UnsafeMutableBufferPointer<UInt8>) { self.buffer = buffer }

    /// The most digits of a 64-bit number, with its sign.
    @inlinable package static var decimalLengthMax: Int { 20 }

    /// The next bytes. The caller must set all of them.
    @inlinable @inline(__always)
    package mutating func next(_ length: Int) -> UnsafeMutableBufferPointer<UInt8> {
        if length < 0 || length > buffer.count &- count { lacksSpace(for: length) }
        defer { count &+= length }
        return UnsafeMutableBufferPointer(
            start: buffer.baseAddress.map { $0 + count }, count: length)
    }

    @inlinable @inline(__always) package mutating func put(_ text: StaticString) {
        put(UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
    }

    @inlinable @inline(__always) package mutating func put(_ bytes: UnsafeBufferPointer<UInt8>) {
        next(bytes.count).put(bytes, at: 0)
    }

    @inlinable @inline(__always) package mutating func put(_ bytes: [UInt8]) {
        bytes.withUnsafeBufferPointer { put($0) }
    }

    @inlinable package mutating func put(decimal number: some FixedWidthInteger) {
        if number < 0 { put("-") }
        put(digitsOf: UInt64(number.magnitude))
    }

    @usableFromInline mutating func put(digitsOf number: UInt64) {
        var length = 1
        var rest = number
        while rest >= 10 {
            length &+= 1
            rest /= 10
        }
        next(length).put(decimal: number, before: length)
    }
}

extension UnsafeBufferPointer<UInt8> {
    /// Whether both have the same bytes. There is no branch for each byte, so the compiler can
    /// compare many at once.
    @inlinable package func hasSameBytes(as other: UnsafeBufferPointer<UInt8>) -> Bool {
        guard count == other.count else { return false }
        var difference: UInt8 = 0
        for offset in indices { difference |= self[offset] ^ other[offset] }
        return difference == 0
    }

    /// Whether all bytes are printable ASCII. Has no branches either.
    package var isPrintableASCII: Bool {
        var hasOthers: UInt8 = 0
        // The subtraction wraps, so one comparison checks for the range 0x20...0x7E.
        for byte in self { hasOthers |= byte &- 0x20 < 0x5F ? 0 : 1 }
        return hasOthers == 0
    }
}

extension UnsafeMutableBufferPointer<UInt8> {
    /// Writes a number below 100 as two digits.
    @inline(__always) func put(twoDigits number: UInt32, at offset: Int) {
        self[offset] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: number / 10)
        self[offset + 1] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: number % 10)
    }

    /// Writes a number's decimal digits so that the last one is just before `end`. There must be
    /// space for them.
    /// - Returns: the position of the first digit.
    @inlinable @discardableResult
    package func put(decimal number: UInt64, before end: Int) -> Int {
        var rest = number
        var offset = end
        repeat {
            offset &-= 1
            self[offset] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: rest % 10)
            rest /= 10
        } while rest > 0
        return offset
    }

    /// Writes a text's UTF-8 bytes. There must be space for them.
    @inlinable @inline(__always) package func put(_ text: StaticString, at offset: Int) {
        put(UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount), at: offset)
    }

    /// Writes bytes. There must be space for them.
    @inlinable @inline(__always)
    package func put(_ bytes: UnsafeBufferPointer<UInt8>, at offset: Int) {
        guard let source = bytes.baseAddress, let target = baseAddress else { return }
        if bytes.count > count &- offset { lacksSpace(for: bytes.count) }
        (target + offset).update(from: source, count: bytes.count)
    }
}
