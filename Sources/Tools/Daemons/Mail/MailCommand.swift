package import CommandSupport
import Primitives
import SystemIO

/// `holdfast mail --key-file FILE --cursor-file FILE --from ADDRESS --shop-url URL`.
package enum MailCommand {
    private static let help = """
        USAGE: holdfast mail --key-file FILE --cursor-file FILE --from ADDRESS --shop-url URL
                             [--url URL]... [--sendmail PROGRAM] [--per-minute N] [--group N]
               holdfast mail --check --from ADDRESS [--sendmail PROGRAM]

        Follows GET /changes, and writes to buyers about their tickets, reservations, exchanges,
        refunds and offers, and about shows that get another time or place or are cancelled. A
        message can arrive twice, always with the same Message-ID. Tickets have QR codes if the
        program qrencode is installed.

        OPTIONS
          --key-file FILE     file with a seller's key
          --cursor-file FILE  where to keep the position. Without one, it starts at the latest
                              change, or at the moment that was just restored. Unsent messages are
                              listed in the folder FILE.outbox
          --from ADDRESS      the sender, such as "Globe Theatre <tickets@globe.example>"
          --shop-url URL      the public address of the buyer's page, for links
          --url URL           any node's address, http://127.0.0.1:8101 by default. If you repeat
                              this option, the next node takes over when one fails
          --group N           the group to follow, if the address leads to several. Run a copy for
                              each, with its own cursor file
          --sendmail PROGRAM  runs as `PROGRAM -t -i` for each message; /usr/sbin/sendmail by
                              default
          --per-minute N      the most messages that your mail provider takes in a minute
          --check             only send one test message to the sender. Exits with 77 if the
                              password is refused, and with 1 after another failure

        After SIGTERM or SIGINT, it exits with 0.

        """

    package static func command(pages: @escaping @Sendable () -> EmbeddedPages) -> Subcommand {
        Subcommand(
            "mail", "send tickets, offers and news to buyers by email", help: help,
            CommandSyntax(
                options: [
                    "--key-file", "--cursor-file", "--from", "--shop-url", "--sendmail", "--group",
                    "--per-minute",
                ],
                repeatable: ["--url"], flags: ["--check"])
        ) { try run($0, pages()) }
    }

    private static func run(_ arguments: ParsedArguments, _ pages: EmbeddedPages) throws -> Int32 {
        guard let sender = Correspondent(typed: try arguments.needed("--from")) else {
            throw UsageError("--from: must be an address, or a name and <address>")
        }
        if arguments.has("--check") {
            return MailCheck.run(from: sender, through: try Sendmail(arguments))
        }
        var daemon = try MailDaemon(arguments, sender, Languages(pages))
        exitOnStopSignals()
        _ = LocalTime.machineZone
        daemon.reader.reportOtherGroups()
        try daemon.health.accompany { try daemon.run() }
        return ExitCode.success
    }
}
