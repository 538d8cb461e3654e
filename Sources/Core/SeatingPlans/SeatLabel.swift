/// Distinguishes a seat's label from other things that people write in its place. Labels have
/// shapes such as `12`, `12a`, `12 left`, `K`, `VIP1` and `Box 1`. Other words are doubtful,
/// because no list of remarks is complete.
enum SeatLabel {
    static let remarkError = SeatCell.ParseError(
        "has a remark; write only the seats, such as 1-12, 14, and put remarks in another column")
    static let unknownRangeError = SeatCell.ParseError(
        "is not a range of numbers such as 1-24; list the seats, such as 2a,2b,2c")

    /// `doubtful` labels are accepted, but the user gets a note.
    enum Verdict { case usual, doubtful }

    /// Classifies a label. Throws if it is clearly something else, such as a remark or a count.
    static func check(_ label: String) throws(SeatCell.ParseError) -> Verdict {
        if label.isDigits { return .usual }
        guard label.contains(where: { $0.isLetter || $0.isNumber }) else {
            throw SeatCell.ParseError("is a placeholder; write the seats, or remove it")
        }
        let hasPoint = zip(label, label.dropFirst()).contains { $0.isNumber && "./".contains($1) }
        guard !hasPoint, DecimalNumber(label) == nil else {
            throw SeatCell.ParseError("may be a number or several seats; write 12, 1..12 or 1,12")
        }
        guard label.last != "-", !label.hasSuffix("…") else { throw unknownRangeError }
        let number = label.prefix(while: \.isNumber)
        if !number.isEmpty { return try check(label[number.endIndex...], after: number) }
        guard !label.contains(where: isStray), let verdict = classify(name: label) else {
            throw remarkError
        }
        return verdict
    }

    /// Whether a text that should end in a number has words or signs.
    static func hasRemark(_ text: String) -> Bool {
        text.contains(where: isStray)
            || text.split { !$0.isLetter }.contains { $0.count > 2 }
    }

    /// Classifies a label that begins with a number, by what follows the number.
    private static func check(_ rest: Substring, after number: Substring) throws(SeatCell
        .ParseError)
        -> Verdict
    {
        let suffix = rest.drop { " -_".contains($0) }
        let isAttached = !rest.contains(" ")
        // Refuse `2x6`, `1:12` and `1 kuni 12`, but accept `1A2`.
        if suffix.last?.isNumber == true {
            guard isAttached, !suffix.contains(where: { $0.isLowercase || isStray($0) }) else {
                throw unknownRangeError
            }
            return .usual
        }
        guard !suffix.contains(where: isStray) else { throw remarkError }
        guard !suffix.contains("-") else { throw unknownRangeError }
        let isCapitals = suffix.allSatisfy(\.isUppercase)
        let isShort = suffix.count <= 2 || suffix.count == 3 && isCapitals
        // Drop a full stop after a word, as in `12 links.`.
        let word = suffix.dropLast(suffix.count > 3 && suffix.last == "." ? 1 : 0)
        // A unit makes the number a count, as in `12 pax`. One or two capitals never do: `12X`.
        let mayBeLabel =
            !SeatWords.units.contains(suffix.lowercased()) || suffix.count <= 2 && isCapitals
        if mayBeLabel {
            if isCode(word) || isAttached && isShort { return .usual }
            if isShort, isCapitals { return .doubtful }
        }
        // The advice below makes no sense for 1, which is the same as a count and as a seat.
        guard number != "1" else { throw remarkError }
        throw SeatCell.ParseError(
            "may be a number of seats, or a seat with a remark; write 1-\(number) or "
                + "\(number)-\(number), and put remarks in another column")
    }

    /// Classifies a label that doesn't begin with a number. Nil if the text isn't a name.
    private static func classify(name label: String) -> Verdict? {
        let words = label.split(separator: " ")
        let first = label.prefix(while: \.isLetter)
        let lead = first.lowercased()
        let last = words.last ?? ""
        let hasNumber = label.contains(where: \.isNumber)
        // `AB 1` is a seat, but `ab 1` means "from 1".
        if hasNumber, words.count <= 2, first.count == 2, first.allSatisfy(\.isUppercase) {
            return .usual
        }
        guard !lead.isTotalLabel, !SeatWords.remarks.contains(lead) else { return nil }
        // A word of a range, such as "from" or "to".
        let isLink = SeatWords.from.contains(lead) || SeatWords.to.contains(lead)
        // A name begins with a capital, or with a word for a seat such as "chair".
        let isNoun =
            first.first?.isLowercase != true || SeatWords.kinds.contains(lead)
            || Column.isName(lead, of: .seat)
        let endsInNumberOrCode = last.contains(where: \.isNumber) || isCode(last)
        if !endsInNumberOrCode {
            // A plain name such as `Sofa` may be a seat, but `sold` isn't.
            let isRemark = words.contains { SeatWords.placeholders.contains($0.lowercased()) }
            return isNoun && !isLink && !isRemark && !hasNumber ? .doubtful : nil
        }
        guard words.count > 1 else { return .usual }
        // Refuse `from 12`, and a remark after the number, as in `Box 1 near 2`.
        let afterNumber = words.drop { !$0.contains(where: \.isNumber) }.dropFirst()
        guard first.count == 1 || !isLink,
            afterNumber.allSatisfy({ $0.first?.isLowercase != true || isCode($0) })
        else { return nil }
        // `a 1` and `Box 1` are usual, but `box 1` may be a remark.
        return first.count == 1 || first.first?.isLowercase != true ? .usual : .doubtful
    }

    /// Whether the word tells seats apart: one letter up to three times (`b`, `AAA`), two capitals
    /// (`AB`), a Roman numeral (`VIII`), or a position (`left`).
    private static func isCode(_ word: Substring) -> Bool {
        guard word.allSatisfy(\.isLetter), !["NA", "GA", "xx", "xxx"].contains(word) else {
            return false
        }
        return word.count <= 3 && Set(word).count == 1
            || word.count == 2 && word.allSatisfy(\.isUppercase)
            || word.allSatisfy("IVX".contains) || SeatWords.positions.contains(word.lowercased())
    }

    /// Whether the character doesn't belong in a label.
    private static func isStray(_ character: Character) -> Bool {
        !character.isLetter && !character.isNumber && !" -_./#'’°".contains(character)
    }
}
