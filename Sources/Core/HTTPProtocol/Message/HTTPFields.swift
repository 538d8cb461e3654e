import Primitives

/// A header's name or value. It is valid only during the call that passes it on.
package typealias HeaderText = UnsafeBufferPointer<UInt8>

/// The headers (fields) of a received message: one copy of the head's bytes, and the position of
/// each header in it. The parser has validated names and values.
package struct HTTPFields: Hashable, Sendable {
    /// Offsets into `bytes`. 16 bits are enough, because a head has at most 65,535 bytes.
    struct Line: Hashable, Sendable {
        var nameStart: UInt16
        var nameEnd: UInt16
        var valueStart: UInt16
        var valueEnd: UInt16
    }

    let bytes: [UInt8]
    let lines: [Line]

    /// The value of the first field with this name, without spaces around it. Nil if there is none.
    /// `name` may only have lower-case letters, digits and hyphens.
    package func first(_ name: StaticString) -> ArraySlice<UInt8>? {
        for line in lines where isNamed(line, name) { return value(line) }
        return nil
    }

    /// The first field's value as text. Nil if there is none or it isn't UTF-8.
    package func text(_ name: StaticString) -> String? { first(name).flatMap(Self.text) }

    /// The values of all fields with this name, in order, for headers that are lists.
    package func values(_ name: StaticString) -> [ArraySlice<UInt8>] {
        var values: [ArraySlice<UInt8>] = []
        for line in lines where isNamed(line, name) { values.append(value(line)) }
        return values
    }

    /// Every field line's name and value in order, as sent.
    package var all: [(name: ArraySlice<UInt8>, value: ArraySlice<UInt8>)] {
        lines.map { (bytes[Int($0.nameStart)..<Int($0.nameEnd)], value($0)) }
    }

    /// Calls `use` with each header's name and value, in order. It skips the headers in `names`,
    /// and those whose value isn't UTF-8.
    package func forEachText(except names: [StaticString], _ use: (HeaderText, HeaderText) -> Void)
    {
        bytes.withUnsafeBufferPointer { all in
            for line in lines where !names.contains(where: { isNamed(line, $0) }) {
                let text = HeaderText(rebasing: all[Int(line.valueStart)..<Int(line.valueEnd)])
                guard text.isPrintableASCII || Self.text(value(line)) != nil else { continue }
                use(HeaderText(rebasing: all[Int(line.nameStart)..<Int(line.nameEnd)]), text)
            }
        }
    }

    private static func text(_ value: ArraySlice<UInt8>) -> String? {
        do { return String(copying: try UTF8Span(validating: value.span)) } catch { return nil }
    }

    func value(_ line: Line) -> ArraySlice<UInt8> {
        bytes[Int(line.valueStart)..<Int(line.valueEnd)]
    }

    /// Compares the line's name with a lower-case name, ignoring case. Setting bit 5 (0x20) turns a
    /// capital into a small letter. It would also turn some control characters into digits or a
    /// hyphen, but the parser allows none of those in a name.
    @inline(__always) func isNamed(_ line: Line, _ name: StaticString) -> Bool {
        let length = name.utf8CodeUnitCount
        guard Int(line.nameEnd) - Int(line.nameStart) == length else { return false }
        let start = Int(line.nameStart)
        for offset in 0..<length
        where bytes[start + offset] | 0x20 != name.utf8Start[offset] { return false }
        return true
    }
}
