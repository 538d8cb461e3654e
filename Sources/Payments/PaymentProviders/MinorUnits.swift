/// Converts amounts to a provider's units. Nodes use the minor units of ISO 4217, and providers
/// mostly do.
///
/// For example, 500 ISK is 500 for a node, and 50000 for Stripe.
struct MinorUnits: Sendable {
    /// How a provider's unit for a currency differs from ours.
    enum Exception: Hashable, Sendable {
        /// The provider's number is this many times ours.
        case times(Int64)
        /// Our number is this many times the provider's, which can't express the remainder.
        case dividedBy(Int64)
        /// The same number, which must be a multiple of this.
        case multipleOf(Int64)
    }

    /// By uppercase currency code.
    let exceptions: [String: Exception]

    /// From docs.stripe.com/currencies. The króna and the shilling have no decimals and are sent as
    /// if they had two; the ariary has two and is sent without. In currencies with three decimals,
    /// the last digit must be 0.
    static let stripe = MinorUnits(exceptions: [
        "ISK": .times(100), "UGX": .times(100), "MGA": .dividedBy(100), "BHD": .multipleOf(10),
        "JOD": .multipleOf(10), "KWD": .multipleOf(10), "OMR": .multipleOf(10),
        "TND": .multipleOf(10),
    ])

    /// razorpay.com/docs/api/orders/create, "amount".
    static let razorpay = MinorUnits(exceptions: [
        "BHD": .multipleOf(10), "KWD": .multipleOf(10), "OMR": .multipleOf(10),
    ])

    /// The provider's number, or nil if it can't express this amount.
    func toProvider(_ amount: Int64, _ currency: String) -> Int64? {
        switch exceptions[currency.uppercased()] {
        case nil: return amount
        case .times(let factor): return amount * factor
        case .dividedBy(let divisor): return amount % divisor == 0 ? amount / divisor : nil
        case .multipleOf(let divisor): return amount % divisor == 0 ? amount : nil
        }
    }

    /// Converts the provider's number to ISO 4217's minor units, saturating on overflow.
    func fromProvider(_ amount: Int64, _ currency: String) -> Int64 {
        switch exceptions[currency.uppercased()] {
        case nil, .multipleOf: return amount
        case .times(let factor): return amount / factor
        case .dividedBy(let divisor):
            let (product, isTooLarge) = amount.multipliedReportingOverflow(by: divisor)
            return isTooLarge ? .max : product
        }
    }
}
