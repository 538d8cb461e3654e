package import CommandSupport
import HTTPProtocol
import Primitives
package import SystemIO

/// `holdfast webhooks --to URL --secret-file FILE --key-file FILE`.
///
/// This file has the command's options. `Dispatcher` makes the decisions, and `WebhookDaemon`
/// carries them out.
package enum WebhookCommand {
    private static let description = """
        Follows GET /changes and posts each change, signed as https://www.standardwebhooks.com
        describes. It repeats a change until the receiver answers with 2xx. A change can arrive
        twice, always with the same webhook-id.

        After SIGTERM or SIGINT, it finishes the current requests to the receiver and exits with 0.
        """

    package static var command: Subcommand {
        Subcommand(
            "webhooks", "post each change to your shop as a signed webhook",
            description: description,
            parameters: [
                .option("--to URL", "the receiver's address, http or https").required,
                .option(
                    "--secret-file FILE",
                    "file with the signing secret, whsec_…. While you change the secret, put each",
                    "one on its own line. You don't need to restart"
                ).required,
                .sellerKey.required,
                .urls,
                .followedGroup,
                .option(
                    "--cursor-file FILE",
                    "where to keep the position; by default, a file for this receiver in",
                    "~/.local/state/holdfast"),
                .option(
                    "--from WHERE",
                    "where to begin if there is no cursor file yet, `oldest` by default.",
                    "`restore` begins at the last restore, with the message cluster.restored"
                ).choices(["oldest", "latest", "restore"]),
                .option(
                    "--after-restore DO",
                    "what to do if a restore has lost changes that were delivered: `stop`, the",
                    "default, or `continue` with the message cluster.restored"
                ).choices(["stop", "continue"]),
                .option(
                    "--at-once N",
                    "how many deliveries may be under way, 1 to 1000; 1 by default. The changes",
                    "of an order stay in order, and so do those of events"),
                .option(
                    "--standby",
                    "for copies on several machines, with the same receiver and key. One of them",
                    "sends, and another takes over within a minute if it fails"),
            ],
            examples: [
                "holdfast webhooks --to https://shop.example.org/hook --secret-file "
                    + "hook-secret --key-file seller-key"
            ], action: run)
    }

    /// Throws if the command would refuse one of these values, or the secret.
    /// - Parameter read: returns a file's contents, or nil if they aren't known.
    package static func check(_ arguments: ParsedArguments, read: (String) -> [UInt8]?) throws {
        _ = try ChangeReader.nodes(in: arguments)
        let path = try WebhookOptions(arguments).secretFile
        if let secret = read(path) { _ = try WebhookSigner(secret, path: path) }
    }

    private static func run(_ arguments: ParsedArguments) throws -> Int32 {
        let daemon = try WebhookDaemon(arguments)
        exitOnStopSignals()
        daemon.reader.reportOtherGroups()
        // An exit between a response and the saved cursor would repeat the change.
        let isStopRequested = recordStopSignals()
        try daemon.health.reportWhileRunning { try daemon.run(until: isStopRequested) }
        return ExitCode.success
    }
}

/// The options that aren't the `ChangeReader`'s.
struct WebhookOptions {
    let receiver: String
    let url: HTTPURL
    let secretFile: String
    let cursorFile: String?
    let start: ChangeCursor
    /// Whether a sender without a cursor leaves out the changes from before the last restore.
    let startsAtRestore: Bool
    let continuesAfterRestore: Bool
    let atOnce: Int
    let isStandby: Bool

    /// Whether to go on without a word after a restore that has kept the cursor's change. With
    /// parallel deliveries or standbys, the receiver may have changes beyond the saved cursor. With
    /// `continue`, it expects `cluster.restored`, because sales may be lost before their webhooks.
    var ignoresLaterRestores: Bool { atOnce == 1 && !isStandby && !continuesAfterRestore }

    private enum AfterRestore: String {
        case stop, `continue`
    }

    init(_ arguments: ParsedArguments) throws {
        receiver = try arguments.required("--to")
        secretFile = try arguments.required("--secret-file")
        cursorFile = arguments.value("--cursor-file")
        guard let url = HTTPURL(receiver) else {
            throw UsageError("--to: must be an http or https URL without a user name or fragment")
        }
        let starts: [String: ChangeCursor] = [
            "oldest": .oldest, "latest": .latest, "restore": .oldest,
        ]
        guard let start = starts[arguments.value("--from") ?? "oldest"] else {
            throw UsageError("--from: must be oldest, latest or restore")
        }
        guard let choice = AfterRestore(rawValue: arguments.value("--after-restore") ?? "stop")
        else {
            throw UsageError("--after-restore: must be stop or continue")
        }
        self.url = url
        self.start = start
        continuesAfterRestore = choice == .continue
        startsAtRestore = arguments.value("--from") == "restore"
        atOnce = try arguments.integer("--at-once", in: 1...1_000) ?? 1
        isStandby = arguments.has("--standby")
    }
}
