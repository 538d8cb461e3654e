/// A number, with a prefix that a row's seats may share: `12`, `A12`, `07`.
struct SeatNumber {
    let word: Substring
    let value: Int
    /// The number of digits if there are leading zeros, otherwise 0.
    let width: Int

    /// Nil if the text doesn't end in a number.
    init?(_ text: String) {
        let digits = text.suffix(text.reversed().prefix { $0.isASCII && $0.isNumber }.count)
        guard digits.count <= 18, let value = Int(digits) else { return nil }
        word = text.dropLast(digits.count)
        self.value = value
        width = digits.first == "0" ? digits.count : 0
    }

    /// Another number, written like this one.
    func label(_ number: Int) -> String { Self.label(word, number, width: width) }

    static func label(_ word: some StringProtocol, _ number: Int, width: Int) -> String {
        let text = String(number)
        let zeros = width - text.utf8.count
        return String(word) + (zeros > 0 ? String(repeating: "0", count: zeros) + text : text)
    }

    /// Labels like this one, with the numbers from `first` up or down to `last`.
    func run(from first: Int, to last: Int, step: Int) -> LabelRun {
        LabelRun(
            word: String(word), width: width, from: first, step: step,
            count: (last - first) / step + 1)
    }

    /// How far another number is above this one, if both can be the ends of a range.
    func distance(to last: SeatNumber) throws(SeatCell.Fault) -> Int {
        guard abs(last.value - value) < PlanLimits.seats else {
            throw SeatCell.Fault(
                "is a range of more than \(PlanLimits.seats) numbers; correct its ends")
        }
        return last.value - value
    }
}
