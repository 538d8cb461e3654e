package import CommandSupport
import Primitives
import SystemIO

/// `holdfast mail --key-file FILE --cursor-file FILE --from ADDRESS --shop-url URL`.
///
/// This file has the command's options. `MailDaemon` does the work.
package enum MailCommand {
    private static let description = """
        Follows GET /changes, and writes to buyers about their tickets, reservations, exchanges,
        refunds and offers, and about shows that get another time or place or are cancelled. A
        message can arrive twice, always with the same Message-ID. Tickets have QR codes if the
        program qrencode is installed.

        After SIGTERM or SIGINT, it exits with 0.
        """

    package static func command(pages: @escaping @Sendable () -> EmbeddedPages) -> Subcommand {
        Subcommand(
            "mail", "send tickets, offers and news to buyers by email",
            forms: [
                "--key-file FILE --cursor-file FILE --from ADDRESS --shop-url URL [OPTIONS]",
                "--check --from ADDRESS [--sendmail PROGRAM]",
            ], description: description,
            parameters: [
                .sellerKey,
                .option(
                    "--cursor-file FILE",
                    "where to keep the position. Without one, it starts at the latest change, or",
                    "at the moment that was just restored. Unsent messages are listed in the",
                    "folder FILE.outbox"),
                .option(
                    "--from ADDRESS",
                    "the sender, such as \"Globe Theatre <tickets@globe.example>\""
                ).required,
                .option("--shop-url URL", "the public address of the buyer's page, for links"),
                .urls,
                .followedGroup,
                .option(
                    "--sendmail PROGRAM",
                    "runs as `PROGRAM -t -i` for each message; /usr/sbin/sendmail by default"
                ).file,
                .option(
                    "--per-minute N", "most messages that your mail provider takes in a minute"),
                .option(
                    "--check",
                    "only send one test message to the sender. Exits with 77 if the password is",
                    "refused, and with 1 after another failure"),
            ],
            examples: [
                "holdfast mail --key-file seller-key --cursor-file mail.cursor --from "
                    + "tickets@globe.example --shop-url https://globe.example",
                "holdfast mail --check --from tickets@globe.example",
            ]
        ) { try run($0, pages()) }
    }

    private static func run(_ arguments: ParsedArguments, _ pages: EmbeddedPages) throws -> Int32 {
        guard let sender = MailSender(typed: try arguments.required("--from")) else {
            throw UsageError("--from: must be an address, or a name and <address>")
        }
        if arguments.has("--check") {
            return MailCheck.run(from: sender, through: try Sendmail(arguments))
        }
        var daemon = try MailDaemon(arguments, sender, Languages(pages))
        exitOnStopSignals()
        LocalTime.prepareForThreads()
        daemon.reader.reportOtherGroups()
        try daemon.health.reportWhileRunning { try daemon.run() }
        return ExitCode.success
    }
}

/// `holdfast mail --check`. It sends a whole message, because providers such as SendGrid refuse a
/// sender only after the text.
enum MailCheck {
    private static let timeout = Milliseconds.seconds(60)

    static func run(from sender: MailSender, through sendmail: Sendmail) -> Int32 {
        do throws(MailError) {
            let message = MailMessage(testOf: sender, at: SystemClock.wallNow())
            let run = try sendmail.begin(message.bytes, timeout: timeout)
            try (run.result(within: timeout + timeout) ?? .failure(.hung)).get()
            writeToStandardOutput(
                "The mail server has taken a test message for \(sender.address). "
                    + "Check that it arrives, and not as spam.\n")
            return ExitCode.success
        } catch {
            guard error.mayLackMailbox else {
                writeToStandardError("error: the test message was not sent: \(error.logText)\n")
                return error.cause == .password ? MailError.loginExitCode : ExitCode.failure
            }
            writeToStandardError(
                "warning: no test message was sent, because \(sender.address) takes no mail. "
                    + "Buy a ticket to try the account. \(error.reason)\n")
            return ExitCode.success
        }
    }
}
