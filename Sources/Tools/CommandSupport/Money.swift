import Primitives

/// Converts between amounts as people write them and the minor units that the API counts. For
/// example, `45.00` in EUR is 4500, and `45` in JPY is 45.
package struct Currency {
    package let code: String
    /// Digits after the decimal point.
    package let decimals: Int

    package init(_ code: String) {
        self.code = code.uppercased()
        decimals = currencyDecimals(self.code)
    }

    /// `45`, `45.00` or `45,00` in minor units, exactly.
    package func minorUnits(of text: String) throws(CommandError) -> Int64 {
        guard let number = text.minorUnits(decimals: decimals) else {
            throw CommandError("\(text) is not an amount in \(code) such as \(self.text(4500))")
        }
        return number
    }

    /// Parses an amount from a table, which may have thousands separators: `1,090.00`, `1.090,00`.
    package func minorUnits(inTable text: String) throws(CommandError) -> Int64 {
        try minorUnits(of: text.withoutThousandsSeparators(decimals: decimals))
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
