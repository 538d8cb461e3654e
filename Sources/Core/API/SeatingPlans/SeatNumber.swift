/// A number, with a prefix that a row's seats may share: `12`, `A12`, `07`.
struct SeatNumber {
    let word: Substring
    let value: Int
    /// The number of digits if there are leading zeros, otherwise 0.
    private let width: Int

    /// Nil if the text doesn't end in a number.
    init?(_ text: String) {
        let digits = text.suffix(text.reversed().prefix { $0.isASCII && $0.isNumber }.count)
        guard digits.count <= 18, let value = Int(digits) else { return nil }
        word = text.dropLast(digits.count)
        self.value = value
        width = digits.first == "0" ? digits.count : 0
    }

    /// Another number, written like this one.
    func label(_ number: Int) -> String {
        let text = String(number)
        return word + String(repeating: "0", count: max(0, width - text.count)) + text
    }

    /// The numbers from this one to another, up or down.
    func numbers(to last: SeatNumber, step: Int = 1) throws(SeatCell.Fault) -> StrideThrough<Int> {
        guard abs(last.value - value) < PlanLimits.seats else {
            throw SeatCell.Fault(
                "is a range of more than \(PlanLimits.seats) numbers; correct its ends")
        }
        return stride(from: value, through: last.value, by: last.value < value ? -step : step)
    }
}
