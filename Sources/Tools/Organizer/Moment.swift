import CommandSupport
import Primitives

/// Converts a typed time, such as `2027-01-16 19:30+01:00`, to the API's format.
func moment(_ text: String, _ option: String) throws(CommandFailure) -> String {
    var full = Array(text.utf8)
    // Seconds may be left out.
    if full.count == 16 || full.count > 16 && full[16] != UInt8(ascii: ":") {
        full.insert(contentsOf: ":00".utf8, at: 16)
    }
    if let time = WallTime(rfc3339: full) {
        var text: [UInt8] = []
        time.appendRFC3339(to: &text)
        return String(decoding: text, as: UTF8.self)
    }
    let lacksZone = WallTime(rfc3339: full + "Z".utf8) != nil
    throw CommandFailure(
        lacksZone
            ? "\(option) \(text) has no time zone; add an offset such as +01:00, or Z"
            : "\(option) \(text) is not a time such as 2027-01-16T19:30+01:00")
}

/// Like `moment`, but returns nil for `none`.
func momentOrNone(_ text: String, _ option: String) throws(CommandFailure) -> String? {
    text == "none" ? nil : try moment(text, option)
}
