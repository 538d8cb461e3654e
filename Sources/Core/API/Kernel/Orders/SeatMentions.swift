import HTTPProtocol
import Inventory
import Primitives

/// The seats and ticket codes in the ignored fields and parameters of a call that takes all seats.
/// If one of these names only some of the seats, its sender probably meant to keep the others.
///
/// For example, `{"lines": {"A-1": 1}}` names A-1 by a key, and `{"item": "A-1"}` names it because
/// the name speaks of items. `{"subject": "A-1"}` and `{"seat_note": "A-1"}` name nothing.
struct SeatMentions {
    private struct Mention {
        let refusal: Problem
        /// Whether the field is about seats even if it names none that exist.
        var isSure = false
        var texts: Set<String> = []
        /// Seats in the sender's own spelling, such as `A1`, which can only be counted.
        var labels: Set<String> = []
    }

    /// By the field's name without its digits, because `seat1` and `seat2` are one list.
    private var mentions: [String: Mention] = [:]

    var isEmpty: Bool { mentions.isEmpty }

    mutating func notice(
        _ name: String, _ value: JSONValue, isSure: Bool = false, labels: [String] = [],
        refusal: @autoclosure () -> Problem
    ) {
        // Programs send these back with the rest of an answer.
        guard name != "exchange", name != "admitted_seat_ids" else { return }
        let texts = Self.texts(name, value, isAboutSeats: false)
        guard isSure || !texts.isEmpty || !labels.isEmpty else { return }
        // Seats that are keys of the body itself count together.
        let key: String = Self.candidates(in: name).isEmpty ? name.filter { !$0.isNumber } : ""
        var mention = mentions.removeValue(forKey: key) ?? Mention(refusal: refusal())
        mention.isSure = mention.isSure || isSure
        mention.texts.formUnion(texts)
        mention.labels.formUnion(labels)
        mentions[key] = mention
    }

    /// Throws if a field names some of the seats, but not all.
    /// - Parameters:
    ///   - order: has the seats' ticket codes.
    ///   - areChosen: whether the request has named the seats properly, so that other fields may
    ///     be about other seats.
    func check(
        _ seats: [SeatIndex], of event: EventView, _ order: OrderView?, areChosen: Bool = false
    ) throws(Problem) {
        guard seats.count > 1 else { return }
        let spellings = seats.map { seat in
            [event.content.layout.seatName(seat), order?.code(of: seat).text ?? ""]
                .map { $0.normalized.lowercased() }
        }
        for (_, mention) in mentions.sorted(by: { $0.key < $1.key }) {
            let named = spellings.count { $0.contains(where: mention.texts.contains) }
            let isPart = mention.isSure || (1..<seats.count).contains(mention.labels.count)
            if named < seats.count, named > 0 || isPart && !areChosen {
                throw mention.refusal
            }
        }
    }

    private static func texts(_ key: String, _ value: JSONValue, isAboutSeats: Bool) -> [String] {
        // A key such as `NOTE-A-1` may be a seat.
        let (name, own) = (FieldName(key), candidates(in: key))
        guard !name.isRemark else { return own }
        let isAboutSeats = isAboutSeats || name.isAboutSeats
        switch value {
        case .string(let text) where isAboutSeats: return own + candidates(in: text)
        case .object(let members):
            return own + members.flatMap { texts($0.key, $0.value, isAboutSeats: isAboutSeats) }
        case .array(let elements):
            return own + elements.flatMap { texts("", $0, isAboutSeats: isAboutSeats) }
        case .string, .integer, .number, .boolean, .null: return own
        }
    }

    /// The parts of a text that may be a ticket's code or a seat's id, which always has a dash.
    private static func candidates(in text: String) -> [String] {
        let text = text.normalized
        let parts = text.split(whereSeparator: #",;|[]"'"#.contains).map { String($0).normalized }
        // Blanks separate ids too, but a sentence that has an id in it is no list.
        let words = parts.map { $0.split(separator: " ").map { String($0) } }
            .filter { $0.allSatisfy { $0.contains("-") || TicketCode($0) != nil } }
        let all: [String] = parts + words.joined()
        let names = ([text] + all).filter { $0.contains("-") }
        return (names + all.compactMap { TicketCode($0)?.text }).map { $0.lowercased() }
    }
}

extension FieldName {
    /// Whether the field has a shop's own words or data.
    var isRemark: Bool { has(anyOf: ["reason", "note", "comment", "remark", "metadata", "meta"]) }

    fileprivate var isAboutSeats: Bool {
        words.contains { word in
            word == "only"
                || ["seat", "ticket", "item"].contains { word.hasPrefix($0) || word.hasSuffix($0) }
        }
    }
}
