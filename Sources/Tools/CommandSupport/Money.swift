import Primitives

/// Converts between amounts as people write them and the minor units that the API counts. For
/// example, `45.00` in EUR is 4500, and `45` in JPY is 45.
package struct Currency {
    package let code: String
    /// Digits after the decimal point.
    package let decimals: Int

    /// The largest amount in minor units, which is also the API's limit.
    private static let minorMax: Int64 = 1_000_000_000_000

    package init(_ code: String) {
        self.code = code.uppercased()
        decimals = currencyDecimals(self.code)
    }

    /// `45`, `45.00` or `45,00` in minor units, exactly.
    package func minorUnits(of text: String) throws(CommandError) -> Int64 {
        let parts = text.split(omittingEmptySubsequences: false) { $0 == "." || $0 == "," }
        let digits = parts.joined()
        let fraction = parts.count == 2 ? parts[1].count : 0
        // 1,200 is ambiguous: twelve hundred in some locales, and 1.2 in others.
        let isGrouped = parts.count == 2 && fraction == 3 && (text.contains(",") || decimals != 3)
        guard 1...2 ~= parts.count, parts.allSatisfy({ !$0.isEmpty }), fraction <= decimals,
            !isGrouped, digits.utf8.allSatisfy({ UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0 }),
            let number = Int64(digits + String(repeating: "0", count: decimals - fraction)),
            number <= Self.minorMax
        else {
            throw CommandError("\(text) is not an amount in \(code) such as \(self.text(4500))")
        }
        return number
    }

    /// Parses an amount from a table, which may have thousands separators: `1,090.00`, `1.090,00`.
    package func minorUnits(inTable text: String) throws(CommandError) -> Int64 {
        // A single mark is the decimal mark, unless the currency has no decimals.
        let marks = text.filter { $0 == "." || $0 == "," }
        guard marks.count > 1 || decimals == 0, let first = marks.first, let last = marks.last
        else { return try minorUnits(of: text) }
        var groups = text.split(omittingEmptySubsequences: false) { $0 == "." || $0 == "," }
        // The decimal mark is the last separator, and differs from the earlier ones.
        let fraction = first == last ? nil : groups.popLast()
        let isOneMark = marks.dropLast(fraction == nil ? 0 : 1).allSatisfy { $0 == first }
        guard isOneMark, 1...3 ~= groups[0].count, groups.dropFirst().allSatisfy({ $0.count == 3 })
        else { return try minorUnits(of: text) }
        return try minorUnits(of: groups.joined() + (fraction.map { ".\($0)" } ?? ""))
    }

    /// Formats an amount, such as `45.00`.
    package func text(_ minorUnits: Int64) -> String {
        guard decimals > 0 else { return "\(minorUnits)" }
        let digits = String(minorUnits.magnitude)
        let padded = String(repeating: "0", count: max(0, decimals + 1 - digits.count)) + digits
        return (minorUnits < 0 ? "-" : "") + padded.dropLast(decimals) + "."
            + padded.suffix(decimals)
    }
}
