import CommandSupport
import SystemIO

/// Asks for confirmation of something that can't be undone. Throws unless the answer is yes.
func confirm(_ question: String, _ arguments: ParsedArguments) throws(CommandFailure) {
    guard !arguments.has("--yes") else { return }
    guard isStandardInputTerminal else {
        throw CommandFailure(
            "\(question) This can't be undone. Confirm with --yes. Nothing was done.")
    }
    try awaitYes(to: "\(question) This can't be undone.")
}

/// Warns of what is probably a mistake. Only a person is asked, so that scripts keep working.
func confirm(despite doubts: [String], _ arguments: ParsedArguments) throws(CommandFailure) {
    for doubt in doubts { writeToStandardError("warning: \(doubt)\n") }
    if !doubts.isEmpty, arguments.allowsQuestions { try awaitYes(to: "Do you mean this?") }
}

extension ParsedArguments {
    var allowsQuestions: Bool { isStandardInputTerminal && !has("--yes") }
}

private func awaitYes(to question: String) throws(CommandFailure) {
    writeToStandardError("\(question) Type yes to continue: ")
    guard readLine()?.lowercased() == "yes" else { throw CommandFailure("Nothing was done.") }
}
