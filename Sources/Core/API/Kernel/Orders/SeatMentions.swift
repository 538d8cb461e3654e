import HTTPProtocol
import Inventory
import Primitives

/// Finds seats and ticket codes in the unknown fields and parameters of a request that acts on all
/// seats of a hold or an order. If such a field names only some of the seats, the sender probably
/// meant to keep the others, so the request is rejected.
///
/// For example, `{"lines": {"A-1": 1}}` names A-1 by a key. `{"item": "A-1"}` names it by a value,
/// which counts because the field's name is about items. `{"subject": "A-1"}` and `{"seat_note":
/// "A-1"}` name nothing.
struct SeatMentions {
    private struct Mention {
        let refusal: Problem
        /// Whether the field is certainly about seats, even if it names none that exist.
        var isCertain = false
        /// The texts in the field that may be a seat's id or a ticket's code, in lower case.
        var texts: Set<String> = []
        /// Seats in the sender's own spelling, such as `A1`, which can only be counted.
        var labels: Set<String> = []
    }

    /// By the field's name without its digits, because `seat1` and `seat2` are one list.
    private var mentions: [String: Mention] = [:]

    var isEmpty: Bool { mentions.isEmpty }

    /// Records the seats that an unknown field mentions. `refusal` is the error to give for it.
    mutating func inspect(
        _ name: String, _ value: JSONValue, isCertain: Bool = false, labels: [String] = [],
        refusal: @autoclosure () -> Problem
    ) {
        // These are fields of responses, which clients send back with the rest.
        guard name != "exchange", name != "admitted_seat_ids" else { return }
        let texts = Self.texts(name, value, isAboutSeats: false)
        guard isCertain || !texts.isEmpty || !labels.isEmpty else { return }
        // If the fields' names are themselves seats, as in `{"A-1": 1, "A-2": 1}`, they form one
        // list, which is stored under the empty name.
        let listName: String = Self.candidates(in: name).isEmpty ? name.filter { !$0.isNumber } : ""
        var mention = mentions.removeValue(forKey: listName) ?? Mention(refusal: refusal())
        mention.isCertain = mention.isCertain || isCertain
        mention.texts.formUnion(texts)
        mention.labels.formUnion(labels)
        mentions[listName] = mention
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
        // Each seat can be named by its id or by its ticket's code.
        let spellings = seats.map { seat in
            [event.content.layout.seatName(seat), order?.code(of: seat).text ?? ""]
                .map { $0.normalized.lowercased() }
        }
        for (_, mention) in mentions.sorted(by: { $0.key < $1.key }) {
            let namedCount = spellings.count { $0.contains(where: mention.texts.contains) }
            // A field may mean some of the seats without matching any, as `?seat=A1` does.
            let suggestsSomeSeats =
                mention.isCertain || (1..<seats.count).contains(mention.labels.count)
            let meansSomeSeats = namedCount > 0 || (suggestsSomeSeats && !areChosen)
            if namedCount < seats.count, meansSomeSeats {
                throw mention.refusal
            }
        }
    }

    /// Returns all keys and strings in a field that may be a seat's id or a ticket's code.
    private static func texts(_ key: String, _ value: JSONValue, isAboutSeats: Bool) -> [String] {
        // The key itself may be a seat, even one that looks like a remark, such as `NOTE-A-1`.
        let name = FieldName(key)
        let own = candidates(in: key)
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
        // Spaces separate ids too, but only if every word is an id. A sentence with an id is no
        // list.
        let words = parts.map { $0.split(separator: " ").map { String($0) } }
            .filter { $0.allSatisfy { $0.contains("-") || TicketCode($0) != nil } }
        let all: [String] = parts + words.joined()
        let names = ([text] + all).filter { $0.contains("-") }
        return (names + all.compactMap { TicketCode($0)?.text }).map { $0.lowercased() }
    }
}

extension FieldName {
    /// Whether the field has free text or a shop's own data, which isn't searched for seats.
    var isRemark: Bool { has(anyOf: ["reason", "note", "comment", "remark", "metadata", "meta"]) }

    fileprivate var isAboutSeats: Bool {
        words.contains { word in
            word == "only"
                || ["seat", "ticket", "item"].contains { word.hasPrefix($0) || word.hasSuffix($0) }
        }
    }
}
