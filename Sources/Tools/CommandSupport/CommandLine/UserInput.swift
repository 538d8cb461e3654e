package import Primitives
package import SystemIO

// Questions that a command asks before it acts. `--yes` answers them. Without it, a command that
// has no terminal stops, because a script must not go on where a person would have been asked.

/// Asks for confirmation of something that can't be undone. Throws unless the answer is yes.
package func confirm(_ question: String, _ arguments: ParsedArguments) throws(CommandError) {
    try awaitYes(to: "\(question) This can't be undone.", arguments)
}

/// Warns of what is probably a mistake, and asks whether to go on.
package func confirm(despite doubts: [String], _ arguments: ParsedArguments) throws(CommandError) {
    for doubt in doubts { writeToStandardError("warning: \(doubt)\n") }
    if !doubts.isEmpty { try awaitYes(to: "Do you mean this?", arguments) }
}

/// Throws unless the answer is yes.
package func awaitYes(to question: String, _ arguments: ParsedArguments) throws(CommandError) {
    guard !arguments.has("--yes") else { return }
    guard isStandardInputTerminal else {
        throw CommandError("\(question) Confirm with --yes. Nothing was done.")
    }
    writeToStandardError("\(question) Type yes to continue: ")
    guard readLine()?.lowercased() == "yes" else { throw CommandError("Nothing was done.") }
}

// Reads the times that a user types as options, such as `--starts 2027-01-16T19:30+01:00`.

extension WallTime {
    /// Reads a typed time, such as `2027-01-16 19:30+01:00`.
    package init(typed text: String, for option: String) throws(CommandError) {
        var full = Array(text.utf8)
        // Seconds may be left out.
        if full.count == 16 || full.count > 16 && full[16] != UInt8(ascii: ":") {
            full.insert(contentsOf: ":00".utf8, at: 16)
        }
        guard let time = WallTime(rfc3339: full) else {
            let lacksZone = WallTime(rfc3339: full + "Z".utf8) != nil
            throw CommandError(
                lacksZone
                    ? "\(option) \(text) has no time zone; add an offset such as +01:00, or Z"
                    : "\(option) \(text) is not a time such as 2027-01-16T19:30+01:00")
        }
        self = time
    }
}

/// Converts a typed time to the API's format.
package func moment(_ text: String, _ option: String) throws(CommandError) -> String {
    try WallTime(typed: text, for: option).text
}
