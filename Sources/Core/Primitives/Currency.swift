// Amounts are stored in a currency's minor unit. This table says where the decimal point goes: 4500
// is 45.00 in EUR, 4500 in JPY, and 4.500 in KWD.

/// The digits after the decimal point in a currency's amounts.
/// - Parameter code: in capitals.
package func currencyDecimals(_ code: String) -> Int { unusualDecimals[code] ?? 2 }

/// ISO 4217 gives all other currencies two decimals.
private let unusualDecimals = [
    "BIF": 0, "CLP": 0, "DJF": 0, "GNF": 0, "ISK": 0, "JPY": 0, "KMF": 0, "KRW": 0, "PYG": 0,
    "RWF": 0, "UGX": 0, "UYI": 0, "VND": 0, "VUV": 0, "XAF": 0, "XOF": 0, "XPF": 0, "BHD": 3,
    "IQD": 3, "JOD": 3, "KWD": 3, "LYD": 3, "OMR": 3, "TND": 3, "CLF": 4, "UYW": 4,
]

/// A currency, whose amounts the API counts in minor units. For example, `45.00` in EUR is 4500,
/// and `45` in JPY is 45.
package struct Currency {
    package let code: String
    /// Digits after the decimal point.
    package let decimals: Int

    package init(_ code: String) {
        self.code = code.uppercased()
        decimals = currencyDecimals(self.code)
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
