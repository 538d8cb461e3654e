import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// Reads changes, posts them one by one, and saves the cursor after each.
final class WebhookDaemon {
    let reader: ChangeReader
    private let loop: EventLoop
    private let sender: WebhookSender
    private let secretFile: String
    private let file: CursorFile
    private let continuesAfterRestore: Bool
    let health: HealthReporter

    /// A receiver that restarts is away for less than this.
    private static let patience = Milliseconds.seconds(60)

    init(_ arguments: ParsedArguments) throws {
        let receiver = try arguments.needed("--to")
        secretFile = try arguments.needed("--secret-file")
        guard let url = HTTPURL(receiver) else {
            throw UsageError("--to: must be an http or https URL without a user name or fragment")
        }
        let starts: [String: ChangeCursor] = ["oldest": .oldest, "latest": .latest]
        guard let start = starts[arguments.value("--from") ?? "oldest"] else {
            throw UsageError("--from: must be oldest or latest")
        }
        let choice = arguments.value("--after-restore") ?? "stop"
        guard ["stop", "continue"].contains(choice) else {
            throw UsageError("--after-restore: must be stop or continue")
        }
        continuesAfterRestore = choice == "continue"
        reader = try ChangeReader(arguments)
        _ = try WebhookSigner(try readFile(secretFile), path: secretFile)
        try Tunnel.requireLibrary(for: reader.nodes + [receiver])
        loop = try EventLoop(wakeup: try Wakeup())
        sender = WebhookSender(
            loop: loop, receivers: [ServerURL(url)], timeout: WebhookReply.timeout,
            connectionsMax: 1, waitingMax: 1,
            limits: .foreign(bodyBytesMax: ChangeReader.answerBytesMax))
        let feed = reader.group.flatMap { $0 == 0 ? nil : "\(receiver) \($0)" } ?? receiver
        let path = try arguments.value("--cursor-file") ?? CursorFile.defaultPath(for: feed)
        file = try CursorFile(path, else: start) {
            "Compare your shop with the cluster's orders, delete \($0), and start again. All "
                + "changes that the cluster still has are then sent with the same webhook-id as "
                + "before. After a restore, `--after-restore continue` goes on instead."
        }
        health = reader.reporter(for: .webhooks, "\(file.path) \(receiver)")
        // The rest of the URL may contain a token.
        let origin = file.cursor == start ? "the \(start) change" : "the saved cursor"
        report("posting to \(url.authority.text), starting at \(origin); cursor file: \(file.path)")
    }

    /// Runs until an error needs an operator's attention.
    func run() throws -> Never {
        while true {
            guard let page = try reader.page(after: file) else {
                guard continuesAfterRestore, let cursor = try reader.restoredMoment(before: file)
                else { throw file.gap }
                try deliver(.restore(to: cursor, at: SystemClock.wallNow()))
                continue
            }
            if file.cursor == .oldest, let first = page.changes.first {
                try file.save(.first(first.id))
            }
            for change in page.changes { try deliver(change) }
            try file.save(.after(page.next))
            health.note(nil)
            reader.rest(after: page)
        }
    }

    private func deliver(_ message: ChangePage.Change) throws {
        let body = jsonBody { payload in
            payload.field("type", message.type)
            payload.field("timestamp", message.document["at"])
            payload.field("data", message.document)
        }
        let lateAt = SystemClock.monotonicNow() + Self.patience
        var end: Result<Void, any Error>?
        let delivery = WebhookSender.Message(body: body) { [secretFile] in
            // A stop between the response and the saved cursor would repeat the change.
            StopSignal.block()
            // The file is read for each attempt, so that a new secret needs no restart.
            let signer = try WebhookSigner(try readFile(secretFile), path: secretFile)
            return try HeaderBlock(
                signer.headers(id: message.id, body: body, at: SystemClock.wallNow()) + [
                    ("Accept", "*/*")
                ])
        } judge: { [self] result, failures in
            defer { StopSignal.unblock() }
            switch WebhookReply.verdict(on: result, after: failures) {
            case .accepted:
                health.note(nil)
                end = Result {
                    try file.save(.after(message.cursor))
                    report("delivered \(message.id) \(message.type)")
                }
            case .stop:
                end = .failure(
                    CommandFailure(
                        "the receiver answered 410, so it wants no more webhooks. If you start "
                            + "again, delivery continues with \(message.id)."))
            case .retry(let reason, let span):
                report(
                    "attempt \(failures + 1) of \(message.id) failed: \(reason); retrying in "
                        + "\(span.rawValue / 1_000) s", as: .warning)
                if loop.now + span > lateAt {
                    health.note("Webhooks are not delivered: \(reason). Repair the receiver.")
                }
                return reader.shorten(span)
            }
            return nil
        }
        // Timeouts count from the loop's last iteration, which may be long ago.
        loop.iterate(waitingAtMost: .zero)
        sender.deliver(delivery)
        loop.run { end != nil }
        try end?.get()
    }
}
