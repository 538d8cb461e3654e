/// A decimal number, exactly as written: `-2.84E-14`, `12`, `400.0`.
package struct DecimalNumber {
    private var isNegative = false
    /// The digits, without the sign and the decimal point.
    private var digits: [UInt8] = []
    /// The position of the decimal point in `digits`, after the exponent is applied. It may lie
    /// outside them: `1.2E5` has the digits 1 and 2, and the position 6.
    private var pointIndex = 0

    /// Nil if the text isn't a number, or has an exponent of more than three digits.
    package init?(_ text: String) {
        var rest = Substring(text)
        if let sign = rest.first, "+-".contains(sign) {
            isNegative = sign == "-"
            rest.removeFirst()
        }
        let mantissa = rest.prefix { !"eE".contains($0) }
        let parts = mantissa.split(separator: ".", omittingEmptySubsequences: false)
        guard 1...2 ~= parts.count, parts.allSatisfy({ !$0.isEmpty && $0.isDigits }) else {
            return nil
        }
        digits = parts.joined().utf8.map { $0 - UInt8(ascii: "0") }
        pointIndex = parts[0].count
        guard mantissa.endIndex < rest.endIndex else { return }
        let exponent = rest[mantissa.endIndex...].dropFirst()
        guard exponent.count <= 4, let power = Int(exponent) else { return nil }
        pointIndex += power
    }

    /// The number if it is an integer from 0 to 999,999,999.
    var wholeNumber: Int? {
        guard !isNegative, digits.dropFirst(max(pointIndex, 0)).allSatisfy({ $0 == 0 }) else {
            return nil
        }
        return digits(before: pointIndex).flatMap { $0 < 1_000_000_000 ? Int($0) : nil }
    }

    /// The number times a thousand, without the remaining decimals. Nil for a billion or more.
    package var thousandths: Int64? {
        digits(before: pointIndex + 3).flatMap { value in
            guard value < 1_000_000_000_000 else { return nil }
            return isNegative ? -value : value
        }
    }

    /// The integer that the first `end` digits form, padded with zeros. Nil if it is 10¹⁵ or more.
    private func digits(before end: Int) -> Int64? {
        var value: Int64 = 0
        // Zero stays zero, even in `0e9999`. Other numbers are too large after 15 more places.
        for index in 0..<max(min(end, digits.count + 15), 0) {
            value = value * 10 + Int64(index < digits.count ? digits[index] : 0)
            guard value < 1_000_000_000_000_000 else { return nil }
        }
        return value
    }
}

extension StringProtocol {
    /// Whether the text has only ASCII digits. True for an empty text.
    var isDigits: Bool { utf8.allSatisfy { UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0 } }
}
