import CommandSupport
import Primitives
import SystemIO

/// `holdfast mail --check`. It sends a whole message, because providers such as SendGrid refuse a
/// sender only after the text.
enum MailCheck {
    private static let timeout = Milliseconds.seconds(60)

    static func run(from sender: Correspondent, through sendmail: Sendmail) -> Int32 {
        do throws(MailFailure) {
            let message = MailMessage(testOf: sender, at: SystemClock.wallNow())
            let run = try sendmail.begin(message.bytes, timeout: timeout)
            try (run.result(within: timeout + timeout) ?? .failure(.hung)).get()
            writeToStandardOutput(
                "The mail server has taken a test message for \(sender.address). "
                    + "Check that it arrives, and not as spam.\n")
            return ExitCode.success
        } catch {
            guard error.mayLackMailbox else {
                writeToStandardError("error: the test message was not sent: \(error.story)\n")
                return error.cause == .password ? MailFailure.loginExitCode : ExitCode.failure
            }
            writeToStandardError(
                "warning: no test message was sent, because \(sender.address) takes no mail. "
                    + "Buy a ticket to try the account. \(error.reason)\n")
            return ExitCode.success
        }
    }
}
