package import Primitives

extension Currency {
    /// An argument such as `45`, `45.00` or `45,00` in minor units, exactly.
    package func minorUnits(of text: String) throws(CommandError) -> Int64 {
        guard let number = text.minorUnits(decimals: decimals) else { throw refusal(of: text) }
        return number
    }

    package func refusal(of text: String) -> CommandError {
        CommandError("\(text) is not an amount in \(code) such as \(self.text(4500))")
    }
}
