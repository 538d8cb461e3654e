import HTTPProtocol

/// The ignored fields of a new event that ask for a draft, such as `"published": false`. Without
/// them the event would be published, and seats that were sold can't be taken back.
struct DraftIndicators {
    /// A field that asks for `"status": "paused"`.
    private(set) var pausing: IgnoredField?
    /// A field that asks for `"listed": false`.
    private(set) var hiding: IgnoredField?

    /// Flags, by the value that asks for a draft. Names have no separators.
    private static let draftIfTrue: Set = [
        "draft", "paused", "cancelled", "unpublished", "hidden", "unlisted", "private",
    ]
    private static let draftIfFalse: Set = [
        "onsale", "active", "listed", "published", "publish", "public", "visible", "visibility",
    ]
    /// Fields that have a word as their value, and the words that ask for a draft.
    private static let choices: Set = ["status", "state", "visibility", "listed"]
    private static let draftWords: Set = [
        "draft", "paused", "ended", "cancelled", "canceled", "closed", "inactive", "off",
        "unpublished", "hidden", "unlisted", "private",
    ]
    private static let saleKeywords: Set = [
        "draft", "paused", "cancelled", "onsale", "active", "status", "state",
    ]

    mutating func notice(_ field: IgnoredField) throws(JSONError) {
        let sent = FieldName(field.name).words.filter { $0 != "event" }.joined()
        // Only our own fields may be misspelt, because `stage` and `craft` are a shop's.
        let name = similarName(to: sent, among: ["status", "listed"]).map { "\($0)" } ?? sent
        guard try Self.asksForDraft(field, named: name) else { return }
        if Self.saleKeywords.contains(name) { pausing = field } else { hiding = field }
    }

    private static func asksForDraft(
        _ field: IgnoredField, named name: String
    ) throws(JSONError) -> Bool {
        if draftIfTrue.contains(name), try field.value().asFlag == true { return true }
        if draftIfFalse.contains(name), try field.value().asFlag == false { return true }
        guard choices.contains(name), let text = try field.value().text else { return false }
        return FieldName(text).words.first.map(draftWords.contains) == true
    }
}
