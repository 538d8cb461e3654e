import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// Reads changes, posts them one by one, and saves the cursor after each.
final class WebhookFollower {
    /// Tests replace this, to record pauses and to skip them.
    var shorten = { (pause: Milliseconds) in pause }

    private let client: ClusterClient
    /// The first node is the one in use.
    private var nodes: [String]
    private let loop: EventLoop
    private let sender: WebhookSender
    private let secretFile: String
    private let file: WebhookCursorFile

    private static let answerBytesMax = 64 << 20
    /// The default `limit` of `GET /changes`.
    private static let pageChangesMax = 100

    init(_ arguments: ParsedArguments) throws {
        let receiver = try arguments.needed("--to")
        secretFile = try arguments.needed("--secret-file")
        let keyFile = try arguments.needed("--key-file")
        guard let url = HTTPURL(receiver) else {
            throw UsageError("--to: must be an http or https URL without a user name or fragment")
        }
        let starts: [String: WebhookCursor] = ["oldest": .oldest, "latest": .latest]
        guard let start = starts[arguments.value("--from") ?? "oldest"] else {
            throw UsageError("--from: must be oldest or latest")
        }
        nodes = arguments.values("--url").map(\.withoutTrailingSlashes)
        if nodes.isEmpty { nodes = [arguments.url] }
        if let node = nodes.first(where: { HTTPURL($0) == nil }) {
            throw UsageError("--url: \(node) is not a node's URL such as http://host:port")
        }
        _ = try WebhookSigner(try readFile(secretFile), path: secretFile)
        client = try ClusterClient(keyFile: keyFile, of: "a seller")
        try Tunnel.requireLibrary(for: nodes + [receiver])
        loop = try EventLoop(wakeup: try Wakeup())
        sender = WebhookSender(
            loop: loop, receivers: [ServerURL(url)], timeout: WebhookReply.timeout,
            connectionsMax: 1, waitingMax: 1, limits: .foreign(bodyBytesMax: Self.answerBytesMax))
        let path =
            try arguments.value("--cursor-file") ?? WebhookCursorFile.defaultPath(for: receiver)
        file = try WebhookCursorFile(path, else: start)
        // The rest of the URL may contain a token.
        let origin = file.cursor == start ? "the \(start) change" : "the saved cursor"
        report("posting to \(url.authority.text), starting at \(origin); cursor file: \(file.path)")
    }

    /// Runs until an error needs an operator's attention.
    func run() throws -> Never {
        while true {
            let page = try nextPage()
            if case .first(let id) = file.cursor, page.messages.first?.id != id { throw gap }
            if file.cursor == .oldest, let first = page.messages.first {
                try file.save(.first(first.id))
            }
            for message in page.messages { try deliver(message) }
            try file.save(.after(page.next))
            // Reads count against the key's quota, so let changes accumulate unless there is a
            // backlog.
            if page.messages.count < Self.pageChangesMax { pause(Milliseconds(250)) }
        }
    }

    private var gap: CommandFailure {
        CommandFailure(
            "the cluster can't continue from the cursor. It has forgotten changes that were not "
                + "delivered, was restored from an older backup, or is a different cluster. "
                + WebhookCursorFile.advice(file.path))
    }

    private func nextPage() throws(CommandFailure) -> WebhookPage {
        let query =
            switch file.cursor {
            case .oldest, .first: ""
            case .latest: "?after=latest"
            case .after(let cursor): "?after=\(percentEncoded(cursor))&wait_seconds=5"
            }
        var failures = 0
        while true {
            let call = ClusterClient.Call(
                method: .get, url: "\(nodes[0])/changes\(query)",
                bodyBytesMax: Self.answerBytesMax, returned: [410])
            var reason = "\(nodes[0]) didn't answer with a list of changes"
            do throws(CommandFailure) {
                let document = try client.answer(to: call).document
                if document?["code"]?.text == "changes_gone" { break }
                if let page = WebhookPage(document) {
                    if failures > 0 { report("reading changes from \(nodes[0])") }
                    return page
                }
            } catch {
                if error.isAboutKey { throw error }
                reason = error.reason
            }
            nodes.append(nodes.removeFirst())
            let span = WebhookReply.pause(after: failures / nodes.count)
            report("\(reason); trying \(nodes[0]) in \(span.rawValue / 1_000) s")
            pause(span)
            failures += 1
        }
        throw gap
    }

    private func deliver(_ message: WebhookPage.Message) throws {
        var end: Result<Void, any Error>?
        let delivery = WebhookSender.Message(body: message.body) { [secretFile] in
            // A stop between the response and the saved cursor would repeat the change.
            StopSignal.block()
            // The file is read for each attempt, so that a new secret needs no restart.
            let signer = try WebhookSigner(try readFile(secretFile), path: secretFile)
            return try HeaderBlock(
                signer.headers(id: message.id, body: message.body, at: SystemClock.wallNow()) + [
                    ("Accept", "*/*")
                ])
        } judge: { [self] result, failures in
            defer { StopSignal.unblock() }
            switch WebhookReply.verdict(on: result, after: failures) {
            case .accepted:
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
                        + "\(span.rawValue / 1_000) s")
                return shorten(span)
            }
            return nil
        }
        // Timeouts count from the loop's last turn, which may be long ago.
        loop.turn(waitingAtMost: .zero)
        sender.deliver(delivery)
        loop.run { end != nil }
        try end?.get()
    }

    private func pause(_ span: Milliseconds) {
        SystemClock.sleep(until: SystemClock.monotonicNow() + shorten(span))
    }
}
