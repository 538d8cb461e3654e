import Primitives

/// Expands a list of seats or rows in which dots stand for the numbers in between: `1, 3, 5, ...,
/// 11`.
enum LabelList {
    private static let dots = "…"

    enum Entry {
        /// An entry as it is written. It may be a range.
        case text(String)
        /// The labels that dots stand for, with the one after them.
        case continuation(LabelRun)
    }

    /// The list's entries, with the dots replaced by what they stand for.
    static func expand(_ entries: [String]) throws(SeatCell.ParseError) -> [Entry] {
        guard entries.count > 1 else { return entries.map { .text($0) } }
        let tokens = tokens(of: entries)
        var labels: [Entry] = []
        // The single numbers directly before the token.
        var run: [SeatNumber] = []
        var rest = tokens[...]
        while let token = rest.popFirst() {
            if token != dots {
                guard !mayContinueInTwos(token, of: run) else {
                    throw SeatCell.ParseError(
                        "may count in ones or in twos; write 5-11 or 1-11 odd")
                }
                labels.append(.text(token))
                if let number = singleNumber(token) { run.append(number) } else { run = [] }
                continue
            }
            // The dots need a single number on each side.
            guard let from = run.last, let last = rest.popFirst().flatMap(singleNumber) else {
                throw SeatCell.ParseError(
                    "has entries that are left out; list them, or write the first numbers and the "
                        + "last, such as 1, 3, ..., 11")
            }
            let steps = Set(zip(run, run.dropFirst()).map { $1.value - $0.value })
            let distance = last.value - from.value
            // `1, ..., 12` counts in ones. A longer list must show its step with at least two
            // numbers before the dots. Otherwise the step is 0, which is refused below.
            let step = tokens.count == 3 ? distance.signum() : steps.first ?? 0
            guard steps.count <= 1, step != 0, distance.isMultiple(of: step), distance / step > 0,
                run.allSatisfy({ $0.stem == last.stem })
            else {
                throw SeatCell.ParseError(
                    "doesn't reach its last number in equal steps; write 1-12 or 1-11 odd")
            }
            let end = try from.value + from.distance(to: last)
            labels.append(.continuation(run[0].run(from: from.value + step, to: end, step: step)))
            run = []
        }
        return labels
    }

    /// Splits the dots off as tokens of their own. Dots inside a range such as `1...12` stay,
    /// unless a single number comes before that range.
    private static func tokens(of entries: [String]) -> [String] {
        var tokens: [String] = []
        for entry in entries {
            let pieces = (entry == ".." ? dots : entry.replacing("...", with: dots))
                .split(separator: "…", omittingEmptySubsequences: false)
                .map { String($0).normalized }
            if pieces.count == 2, pieces.contains("") || tokens.last.flatMap(singleNumber) != nil {
                tokens += [pieces[0], dots, pieces[1]].filter { !$0.isEmpty }
            } else {
                tokens.append(entry)
            }
        }
        return tokens
    }

    /// Whether the entry is a range that may continue a count in twos, like the last one of `1, 3,
    /// 5 to 11`. That is ambiguous.
    private static func mayContinueInTwos(_ entry: String, of run: [SeatNumber]) -> Bool {
        guard !entry.isDigits, !entry.contains(where: "-–".contains),
            let start = Int(entry.prefix(while: \.isNumber))
        else { return false }
        return run.suffix(2).map(\.value) == [start - 4, start - 2] && entry.last?.isNumber == true
    }

    /// The entry's number. Nil for a range or a word.
    private static func singleNumber(_ entry: String) -> SeatNumber? {
        SeatNumber(entry).flatMap { $0.stem.contains(where: \.isNumber) ? nil : $0 }
    }
}
