/// Labels of seats or rows that differ only in the number at their end, which changes in equal
/// steps: `A1`, `A3`, `A5`. Any single label is a run, too. A few bytes of a file may name a
/// million labels, so they are spelled out only for a plan that is accepted.
struct LabelRun: RandomAccessCollection {
    /// The text before the number, or the whole label if it has no number.
    let stem: String
    /// The first label's number. Nil if it has none.
    private let start: Int?
    let step: Int
    /// The number of digits to which shorter numbers are padded with zeros. 0 if no label needs
    /// that.
    let width: Int
    let startIndex = 0
    private(set) var endIndex: Int

    init(_ label: String) {
        let number = SeatNumber(label)
        stem = number.map { String($0.stem) } ?? label
        start = number?.value
        step = 1
        // `0` has no leading zero.
        width = number?.width == 1 ? 0 : number?.width ?? 0
        endIndex = 1
    }

    /// - Parameter count: at least 1.
    init(stem: String = "", width: Int = 0, from start: Int, step: Int = 1, count: Int) {
        let lowest = Swift.min(start, start + (count - 1) * step)
        self.stem = stem
        self.start = start
        self.step = count > 1 ? step : 1
        self.width = width > 1 && width > String(lowest).utf8.count ? width : 0
        endIndex = count
    }

    subscript(index: Int) -> String {
        number(at: index).map { SeatNumber.label(stem, $0, width: width) } ?? stem
    }

    /// Nil for a label without a number.
    func number(at index: Int) -> Int? { start.map { $0 + index * step } }

    /// The labels as a range, if they are consecutive plain numbers.
    var range: Range<Int>? {
        guard let start, stem.isEmpty, width == 0, step == 1 else { return nil }
        return start..<start + count
    }

    /// The first and the last label. No other label is longer, or has other letters.
    var ends: [String] { count > 1 ? [self[0], self[count - 1]] : [self[0]] }

    /// The labels at these indices, of which there must be at least one.
    func part(_ indices: Range<Int>) -> LabelRun {
        guard let start else { return self }
        return LabelRun(
            stem: stem, width: width, from: start + indices.lowerBound * step, step: step,
            count: indices.count)
    }

    /// Appends another run if both together are a range.
    /// - Returns: whether they are.
    mutating func extend(by other: LabelRun) -> Bool {
        guard let end = range?.upperBound, end == other.range?.lowerBound else { return false }
        endIndex += other.count
        return true
    }
}

/// A label that ends in a number, split into that number and the text before it: `12`, `A12`, `07`.
struct SeatNumber {
    let stem: Substring
    let value: Int
    /// The number of digits if there are leading zeros, otherwise 0.
    let width: Int

    /// Nil if the text doesn't end in a number.
    init?(_ text: String) {
        let digits = text.suffix(text.reversed().prefix { $0.isASCII && $0.isNumber }.count)
        guard digits.count <= 18, let value = Int(digits) else { return nil }
        stem = text.dropLast(digits.count)
        self.value = value
        width = digits.first == "0" ? digits.count : 0
    }

    /// Another number, written like this one.
    func label(_ number: Int) -> String { Self.label(stem, number, width: width) }

    static func label(_ stem: some StringProtocol, _ number: Int, width: Int) -> String {
        let text = String(number)
        let zeros = width - text.utf8.count
        return String(stem) + (zeros > 0 ? String(repeating: "0", count: zeros) + text : text)
    }

    /// Labels like this one, with the numbers from `first` up or down to `last`.
    func run(from first: Int, to last: Int, step: Int) -> LabelRun {
        LabelRun(
            stem: String(stem), width: width, from: first, step: step,
            count: (last - first) / step + 1)
    }

    /// How far another number is above this one, if both can be the ends of a range.
    func distance(to last: SeatNumber) throws(SeatCell.ParseError) -> Int {
        guard abs(last.value - value) < PlanLimits.seats else {
            throw SeatCell.ParseError(
                "is a range of more than \(PlanLimits.seats) numbers; correct its ends")
        }
        return last.value - value
    }
}
