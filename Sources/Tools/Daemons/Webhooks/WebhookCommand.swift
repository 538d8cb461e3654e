package import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast webhooks --to URL --secret-file FILE --key-file FILE`.
package enum WebhookCommand {
    private static let help = """
        USAGE: holdfast webhooks --to URL --secret-file FILE --key-file FILE [--url URL]...
                                 [--cursor-file FILE] [--from oldest|latest] [--group N]
                                 [--after-restore stop|continue]

        Follows GET /changes and posts each change, signed as https://www.standardwebhooks.com
        describes. It repeats a change until the receiver answers with 2xx, and only then sends the
        next one. A change can arrive twice, always with the same webhook-id.

        OPTIONS
          --to URL            the receiver's address, http or https
          --secret-file FILE  file with the signing secret, whsec_…. While you change the secret,
                              put each one on its own line. You don't need to restart
          --key-file FILE     file with a seller's key
          --url URL           any node's address, http://127.0.0.1:8101 by default. If you repeat
                              this option, the next node takes over when one fails
          --group N           the group to follow, if the address leads to several. Run a copy for
                              each, with its own cursor file
          --cursor-file FILE  where to keep the position; by default, a file for this receiver in
                              ~/.local/state/holdfast
          --from WHERE        where to begin if there is no cursor file yet: `oldest`, the default,
                              or `latest`
          --after-restore DO  what to do if a restore has lost changes that were delivered: `stop`,
                              the default, or `continue` with the message cluster.restored

        After SIGTERM or SIGINT, it finishes the current request to the receiver and exits with 0.

        """

    package static var command: Subcommand {
        Subcommand(
            "webhooks", "post each change to your shop as a signed webhook", help: help,
            CommandSyntax(
                options: [
                    "--to", "--secret-file", "--key-file", "--cursor-file", "--from", "--group",
                    "--after-restore",
                ],
                repeatable: ["--url"]), run)
    }

    private static func run(_ arguments: ParsedArguments) throws -> Int32 {
        let daemon = try WebhookDaemon(arguments)
        // The daemon blocks the signals between posting a change and saving the cursor.
        exitOnStopSignals()
        daemon.reader.reportOtherGroups()
        try daemon.health.accompany { try daemon.run() }
        return ExitCode.success
    }
}
