/// A currency's amounts as people write them. The API counts minor units.
package struct Currency {
    package let code: String
    /// Digits after the decimal point.
    package let decimals: Int

    /// ISO 4217 gives all other currencies two decimals.
    private static let exceptions = [
        "BIF": 0, "CLP": 0, "DJF": 0, "GNF": 0, "ISK": 0, "JPY": 0, "KMF": 0, "KRW": 0, "PYG": 0,
        "RWF": 0, "UGX": 0, "UYI": 0, "VND": 0, "VUV": 0, "XAF": 0, "XOF": 0, "XPF": 0, "BHD": 3,
        "IQD": 3, "JOD": 3, "KWD": 3, "LYD": 3, "OMR": 3, "TND": 3, "CLF": 4, "UYW": 4,
    ]
    /// The same limit as the API's.
    private static let minorMax: Int64 = 1_000_000_000_000

    package init(_ code: String) {
        self.code = code.uppercased()
        decimals = Self.exceptions[self.code] ?? 2
    }

    /// `45`, `45.00` or `45,00` in minor units, exactly.
    package func minorUnits(of text: String) throws(CommandFailure) -> Int64 {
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
            throw CommandFailure("\(text) is not an amount in \(code) such as \(self.text(4500))")
        }
        return number
    }

    /// Parses an amount from a table, which may have thousands separators: `1,090.00`, `1.090,00`.
    package func minorUnits(inTable text: String) throws(CommandFailure) -> Int64 {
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
