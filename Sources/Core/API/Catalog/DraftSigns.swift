import HTTPProtocol

/// The ignored fields of a new event that ask for a draft, such as `"published": false`. Without
/// them the event would be published, and seats that were sold can't be taken back.
struct DraftSigns {
    /// A field that asks for `"status": "paused"`.
    private(set) var pausing: IgnoredField?
    /// A field that asks for `"listed": false`.
    private(set) var hiding: IgnoredField?

    /// Flags, by the value that asks for a draft.
    private static let draftIfTrue: [StaticString] = [
        "draft", "paused", "cancelled", "unpublished", "hidden", "unlisted", "private",
    ]
    private static let draftIfFalse: [StaticString] = [
        "on_sale", "active", "listed", "published", "publish", "public", "visible", "visibility",
    ]
    /// Fields that have a word as their value, and the words that ask for a draft.
    private static let choices: [StaticString] = ["status", "state", "visibility", "listed"]
    private static let draftWords: Set = [
        "draft", "paused", "ended", "cancelled", "canceled", "closed", "inactive", "off",
        "unpublished", "hidden", "unlisted", "private",
    ]
    private static let aboutSale: Set = [
        "draft", "paused", "cancelled", "on_sale", "active", "status", "state",
    ]

    mutating func notice(_ field: IgnoredField) throws(JSONError) {
        let name = FieldName(field.name).words.filter { $0 != "event" }.joined()
        var sign: StaticString?
        if let flag = similarName(to: name, among: Self.draftIfTrue) {
            if try field.value().asFlag == true { sign = flag }
        } else if let flag = similarName(to: name, among: Self.draftIfFalse) {
            if try field.value().asFlag == false { sign = flag }
        }
        if let choice = similarName(to: name, among: Self.choices),
            let text = try field.value().text, FieldName(text).has(anyOf: Self.draftWords)
        {
            sign = choice
        }
        guard let sign else { return }
        if Self.aboutSale.contains("\(sign)") { pausing = field } else { hiding = field }
    }
}
