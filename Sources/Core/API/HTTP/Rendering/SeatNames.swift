import HTTPProtocol
import Inventory
import Primitives

// Writes seat ids and the labels of a row's seats as JSON. A venue can have a million seats, so
// these types write straight into the response's bytes.

/// The names of seats, in the given order.
struct SeatNames: EncodedValue {
    static var schema: Schema { .list(of: .string) }
    let seats: [SeatIndex]
    let layout: Layout

    init?(_ seats: [SeatIndex]?, _ layout: Layout?) {
        guard let seats, let layout else { return nil }
        self.seats = seats
        self.layout = layout
    }

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "["))
        for (index, seat) in seats.enumerated() {
            if index > 0 { bytes.append(UInt8(ascii: ",")) }
            SeatName(seat: seat, layout: layout).appendJSON(to: &bytes)
        }
        bytes.append(UInt8(ascii: "]"))
    }
}

/// A seat's name, written without creating a `String`.
package struct SeatName: EncodedValue, Hashable, Sendable {
    static var schema: Schema { .string }
    let seat: SeatIndex
    let layout: Layout

    /// Names have no control characters, so only quotes and backslashes need escapes. Both are
    /// rare.
    package func appendJSON(to bytes: inout [UInt8]) {
        let start = bytes.count
        bytes.append(UInt8(ascii: "\""))
        layout.appendName(of: seat, to: &bytes)
        if bytes.withUnsafeBufferPointer({ $0.extracting((start + 1)...).needsJSONEscapes }) {
            let name = String(decoding: bytes[(start + 1)...], as: UTF8.self)
            bytes.removeSubrange(start...)
            name.appendJSON(to: &bytes)
        } else {
            bytes.append(UInt8(ascii: "\""))
        }
    }
}

/// The labels of a row's seats, with its aisles (`null`) and accessible seats.
struct SeatLabels: EncodedValue {
    static var schema: Schema { .list(of: .any) }
    let row: LayoutRow

    private static let labelsAtOnce = 64

    func appendJSON(to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "["))
        switch row.seats {
        // Marks say which seats are accessible or follow an aisle.
        case _ where !row.marks.isEmpty: appendMarked(to: &bytes)
        case .range(let first, let last): bytes.appendQuoted(first...last)
        case .labels(let labels):
            for start in stride(from: 0, to: labels.count, by: Self.labelsAtOnce) {
                if start > 0 { bytes.append(UInt8(ascii: ",")) }
                bytes.appendQuoted(labels[start..<min(start + Self.labelsAtOnce, labels.count)])
            }
        }
        bytes.append(UInt8(ascii: "]"))
    }

    /// `"1",null,{"id":"2","accessible":true}`
    private func appendMarked(to bytes: inout [UInt8]) {
        for (position, marks) in row.marks.enumerated() {
            if position > 0 { bytes.append(UInt8(ascii: ",")) }
            if marks.contains(.aisleBefore) { bytes.append(contentsOf: Array("null,".utf8)) }
            let label = row.label(position)
            guard marks.contains(.accessible) else {
                label.appendJSON(to: &bytes)
                continue
            }
            bytes.appendJSONObject { seat in
                seat.field("id", label)
                seat.field("accessible", true)
            }
        }
    }
}

extension [UInt8] {
    /// Appends `"1a","1b"`, in one step unless a label needs escapes.
    fileprivate mutating func appendQuoted(_ labels: ArraySlice<String>) {
        let start = count
        var isPlain = true
        append(addingCapacity: labels.reduce(0) { $0 + $1.utf8.count + 3 }) { span in
            span.withUnsafeMutableBufferPointer { buffer, written in
                for var label in labels where isPlain {
                    label.withUTF8 { text in
                        isPlain = !text.needsJSONEscapes
                        buffer[written] = UInt8(ascii: "\"")
                        buffer.put(text, at: written + 1)
                        buffer[written + text.count + 1] = UInt8(ascii: "\"")
                        buffer[written + text.count + 2] = UInt8(ascii: ",")
                        written += text.count + 3
                    }
                }
            }
        }
        if !isPlain {
            removeSubrange(start...)
            for label in labels {
                label.appendJSON(to: &self)
                append(UInt8(ascii: ","))
            }
        }
        // Remove the comma after the last label.
        removeLast()
    }

    /// Appends `"7","8","9"` in one step, because a large map has a million of them.
    fileprivate mutating func appendQuoted(_ numbers: ClosedRange<UInt32>) {
        // Each number also takes two quotes and a comma.
        let lengthMax = String(numbers.upperBound).utf8.count + 3
        append(addingCapacity: numbers.count * lengthMax) { span in
            span.withUnsafeMutableBufferPointer { buffer, written in
                var digitCount = 1
                var nextPowerOfTen: UInt64 = 10
                for number in numbers {
                    while number >= nextPowerOfTen {
                        digitCount += 1
                        nextPowerOfTen *= 10
                    }
                    buffer[written] = UInt8(ascii: "\"")
                    var rest = number
                    for offset in stride(from: written + digitCount, to: written, by: -1) {
                        buffer[offset] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
                        rest /= 10
                    }
                    buffer[written + digitCount + 1] = UInt8(ascii: "\"")
                    buffer[written + digitCount + 2] = UInt8(ascii: ",")
                    written += digitCount + 3
                }
                // Remove the comma after the last number.
                written -= 1
            }
        }
    }
}
