// Reads amounts as people write them. `decimals` is the currency's number of digits after the
// decimal point, and the results are in its minor unit.

extension String {
    /// The largest amount in minor units, which is also the API's limit.
    private static let minorMax: Int64 = 1_000_000_000_000

    /// Reads `45`, `45.00` or `45,00` exactly. Nil for any other text.
    package func minorUnits(decimals: Int) -> Int64? {
        let parts = split(omittingEmptySubsequences: false) { $0 == "." || $0 == "," }
        let digits = parts.joined()
        let fraction = parts.count == 2 ? parts[1].count : 0
        // 1,200 is ambiguous: twelve hundred in some locales, and 1.2 in others.
        let isGrouped = parts.count == 2 && fraction == 3 && (contains(",") || decimals != 3)
        guard 1...2 ~= parts.count, parts.allSatisfy({ !$0.isEmpty }), fraction <= decimals,
            !isGrouped, digits.utf8.allSatisfy({ UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0 }),
            let number = Int64(digits + String(repeating: "0", count: decimals - fraction)),
            number <= Self.minorMax
        else { return nil }
        return number
    }

    /// Turns `1,090.00` and `1.090,00` into `1090.00`. Other texts stay as they are.
    package func withoutThousandsSeparators(decimals: Int) -> String {
        // A single mark is the decimal mark, unless the currency has no decimals.
        let marks = filter { $0 == "." || $0 == "," }
        guard marks.count > 1 || decimals == 0, let first = marks.first, let last = marks.last
        else { return self }
        var groups = split(omittingEmptySubsequences: false) { $0 == "." || $0 == "," }
        // The decimal mark is the last separator, and differs from the earlier ones.
        let fraction = first == last ? nil : groups.popLast()
        let isOneMark = marks.dropLast(fraction == nil ? 0 : 1).allSatisfy { $0 == first }
        guard isOneMark, 1...3 ~= groups[0].count, groups.dropFirst().allSatisfy({ $0.count == 3 })
        else { return self }
        return groups.joined() + (fraction.map { ".\($0)" } ?? "")
    }
}
