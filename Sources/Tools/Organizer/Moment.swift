package import CommandSupport
package import Primitives

extension WallTime {
    /// Reads a typed time, such as `2027-01-16 19:30+01:00`.
    package init(typed text: String, for option: String) throws(CommandFailure) {
        var full = Array(text.utf8)
        // Seconds may be left out.
        if full.count == 16 || full.count > 16 && full[16] != UInt8(ascii: ":") {
            full.insert(contentsOf: ":00".utf8, at: 16)
        }
        guard let time = WallTime(rfc3339: full) else {
            let lacksZone = WallTime(rfc3339: full + "Z".utf8) != nil
            throw CommandFailure(
                lacksZone
                    ? "\(option) \(text) has no time zone; add an offset such as +01:00, or Z"
                    : "\(option) \(text) is not a time such as 2027-01-16T19:30+01:00")
        }
        self = time
    }
}

/// Converts a typed time to the API's format.
func moment(_ text: String, _ option: String) throws(CommandFailure) -> String {
    try WallTime(typed: text, for: option).text
}

/// Like `moment`, but returns nil for `none`.
func momentOrNone(_ text: String, _ option: String) throws(CommandFailure) -> String? {
    text == "none" ? nil : try moment(text, option)
}
