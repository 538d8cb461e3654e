import CommandSupport
import SystemIO

/// Asks for confirmation of something that can't be undone. Throws unless the answer is yes.
func confirm(_ question: String, _ arguments: CommandWords) throws(CommandFailure) {
    guard !arguments.has("--yes") else { return }
    guard isStandardInputTerminal else {
        throw CommandFailure(
            "\(question) This can't be undone. Confirm with --yes. Nothing was done.")
    }
    writeToStandardError("\(question) This can't be undone. Type yes to continue: ")
    guard readLine()?.lowercased() == "yes" else { throw CommandFailure("Nothing was done.") }
}
