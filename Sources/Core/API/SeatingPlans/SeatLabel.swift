/// Tells a seat's label from other things that people write in its place. It accepts the shapes
/// that labels have, because no list of remarks is complete: `12`, `12a`, `12 left`, `K`, `VIP1`,
/// `Box 1`.
enum SeatLabel {
    static let remark = SeatCell.Fault(
        "has a remark; write only the seats, such as 1-12, 14, and put remarks in another column")
    static let unknownRange = SeatCell.Fault(
        "is not a range of numbers such as 1-24; list the seats, such as 2a,2b,2c")

    static func check(_ label: String) throws(SeatCell.Fault) {
        if label.isDigits { return }
        guard label.contains(where: { $0.isLetter || $0.isNumber }) else {
            throw SeatCell.Fault("is a placeholder; write the seats, or remove it")
        }
        let hasPoint = zip(label, label.dropFirst()).contains { $0.isNumber && "./".contains($1) }
        guard !hasPoint, DecimalNumber(label) == nil else {
            throw SeatCell.Fault("may be a number or several seats; write 12, 1..12 or 1,12")
        }
        guard label.last != "-", !label.hasSuffix("…") else { throw unknownRange }
        let number = label.prefix(while: \.isNumber)
        guard number.isEmpty else { return try check(label[number.endIndex...], after: number) }
        guard !label.contains(where: isStray), isName(label) else { throw remark }
    }

    /// Whether a text that should end in a number has words or signs.
    static func hasRemark(_ text: String) -> Bool {
        text.contains(where: isStray)
            || text.split { !$0.isLetter }.contains { $0.count > 2 }
    }

    private static func check(_ rest: Substring, after number: Substring) throws(SeatCell.Fault) {
        let suffix = rest.drop { " -_".contains($0) }
        let isAttached = !rest.contains(" ")
        // `2x6`, `1:12` and `1 kuni 12`, but not `1A2`.
        if suffix.last?.isNumber == true {
            guard isAttached, !suffix.contains(where: { $0.isLowercase || isStray($0) }) else {
                throw unknownRange
            }
            return
        }
        guard !suffix.contains(where: isStray) else { throw remark }
        guard !suffix.contains("-") else { throw unknownRange }
        let isShort = suffix.count <= 2 || suffix.count == 3 && suffix.allSatisfy(\.isUppercase)
        guard isCode(suffix) || isAttached && isShort, !["x", "pl", "席"].contains(suffix) else {
            throw SeatCell.Fault(
                "may be a number of seats, or a seat with a remark; write 1-\(number) or "
                    + "\(number)-\(number), and put remarks in another column")
        }
    }

    /// For labels that don't begin with a number.
    private static func isName(_ label: String) -> Bool {
        let words = label.split(separator: " ")
        let first = label.prefix(while: \.isLetter)
        let last = words.last ?? ""
        guard last.contains(where: \.isNumber) || isCode(last) else { return false }
        let lead = first.lowercased()
        guard !SeatWords.remarks.contains(lead) else { return false }
        guard words.count > 1 else { return true }
        let afterNumber = words.drop { !$0.contains(where: \.isNumber) }.dropFirst()
        let isLink = SeatWords.from.contains(lead) || SeatWords.to.contains(lead)
        let isNoun = first.first?.isLowercase != true || Column.isName(lead, of: .seat)
        return (first.count == 1 || isNoun && !isLink)
            && afterNumber.allSatisfy { $0.first?.isLowercase != true || isCode($0) }
    }

    /// Letters that count seats or tell them apart: `b`, `AB`, `AAA`, `VIII`, `left`.
    private static func isCode(_ word: Substring) -> Bool {
        guard word.allSatisfy(\.isLetter), !["NA", "GA", "xx", "xxx"].contains(word) else {
            return false
        }
        return word.count <= 3 && Set(word).count == 1
            || word.count == 2 && word.allSatisfy(\.isUppercase)
            || word.allSatisfy("IVX".contains) || SeatWords.positions.contains(word.lowercased())
    }

    private static func isStray(_ character: Character) -> Bool {
        !character.isLetter && !character.isNumber && !" -_./#'’°".contains(character)
    }
}
