import HTTPProtocol
import Primitives
import SystemIO

/// Reads changes, posts them one by one, and saves the cursor after each.
final class WebhookSender {
    /// Tests replace this, so that they don't wait.
    var pause = { (span: Milliseconds) in
        SystemClock.sleep(until: SystemClock.monotonicNow() + span)
    }

    private let client: ClusterClient
    /// The first node is the one in use.
    private var nodes: [String]
    private let receiver: String
    private let secretFile: String
    /// Only for a receiver with https.
    private let relay: WebhookRelayProcess?
    private let file: WebhookCursorFile

    private static let answerBytesMax = 64 << 20
    /// The default `limit` of `GET /changes`.
    private static let pageChangesMax = 100

    init(_ arguments: CommandWords) throws {
        receiver = try arguments.needed("--to")
        secretFile = try arguments.needed("--secret-file")
        let keyFile = try arguments.needed("--key-file")
        guard let url = HTTPURL(receiver) else {
            throw UsageError("--to: must be an http or https URL without a user name or fragment")
        }
        let starts: [String: WebhookCursor] = ["oldest": .oldest, "latest": .latest]
        guard let start = starts[arguments.value("--from") ?? "oldest"] else {
            throw UsageError("--from: must be oldest or latest")
        }
        nodes = arguments.values("--url").map(\.withoutLastSlashes)
        if nodes.isEmpty { nodes = [arguments.url] }
        if let node = nodes.first(where: { HTTPURL($0)?.scheme != .http }) {
            throw UsageError("--url: \(node) is not a node's URL such as http://host:port")
        }
        _ = try WebhookSigner(try readFile(secretFile), path: secretFile)
        client = try ClusterClient(keyFile: keyFile, of: "a seller")
        relay = url.scheme == .https ? try WebhookRelayProcess() : nil
        let path =
            try arguments.value("--cursor-file") ?? WebhookCursorFile.defaultPath(for: receiver)
        file = try WebhookCursorFile(path, else: start)
        // The rest of the URL may contain a token.
        let origin = file.cursor == start ? "the \(start) change" : "the saved cursor"
        say("posting to \(url.authority.text), starting at \(origin); cursor file: \(file.path)")
    }

    /// Ends only with an error that needs a person.
    func run() throws -> Never {
        while true {
            let page = try nextPage()
            if case .first(let id) = file.cursor, page.messages.first?.id != id { throw gap }
            if file.cursor == .oldest, let first = page.messages.first {
                try file.save(.first(first.id))
            }
            for message in page.messages { try deliver(message) }
            try file.save(.after(page.next))
            // Reads count against the key's quota, so changes may gather unless there is a backlog.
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
                    if failures > 0 { say("reading changes from \(nodes[0])") }
                    return page
                }
            } catch {
                if ["unauthenticated", "forbidden"].contains(error.problem) { throw error }
                reason = error.reason
            }
            nodes.append(nodes.removeFirst())
            let span = WebhookReply.pause(after: failures / nodes.count)
            say("\(reason); trying \(nodes[0]) in \(span.rawValue / 1_000) s")
            pause(span)
            failures += 1
        }
        throw gap
    }

    private func deliver(_ message: WebhookPage.Message) throws {
        var failures = 0
        while case .retry(let reason, let span) = try attempt(message, after: failures) {
            failures += 1
            say(
                "attempt \(failures) of \(message.id) failed: \(reason); retrying in "
                    + "\(span.rawValue / 1_000) s")
            pause(span)
        }
    }

    private func attempt(
        _ message: WebhookPage.Message, after failures: Int
    ) throws -> WebhookReply.Verdict {
        // A stop between the answer and the saved cursor would repeat the change.
        StopSignal.block()
        defer { StopSignal.unblock() }
        let verdict: WebhookReply.Verdict
        do {
            verdict = try post(message).verdict(after: failures)
        } catch {
            verdict = .retry("\(error)", after: WebhookReply.pause(after: failures))
        }
        switch verdict {
        case .accepted:
            try file.save(.after(message.cursor))
            say("delivered \(message.id) \(message.type)")
        case .stop:
            throw CommandFailure(
                "the receiver answered 410, so it wants no more webhooks. If you start again, "
                    + "delivery continues with \(message.id).")
        case .retry: break
        }
        return verdict
    }

    private func post(_ message: WebhookPage.Message) throws -> WebhookReply {
        // Read for each attempt, so that a new secret needs no restart.
        let signer = try WebhookSigner(try readFile(secretFile), path: secretFile)
        let call = ClusterClient.Call(
            method: .post, url: receiver, body: message.body,
            headers: signer.headers(id: message.id, body: message.body, at: SystemClock.wallNow()),
            bodyBytesMax: Self.answerBytesMax, timeout: WebhookReply.timeout)
        if let relay { return try relay.send(call) }
        let answer = try client.send(call, with: .none)
        return WebhookReply(status: answer.status, retryAfter: answer.fields.text("retry-after"))
    }

    private func say(_ text: String) {
        var time: [UInt8] = []
        SystemClock.wallNow().appendRFC3339(to: &time)
        writeToStandardError("\(String(decoding: time, as: UTF8.self)) \(text)\n")
    }
}
