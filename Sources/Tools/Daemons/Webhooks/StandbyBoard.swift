import API
import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Lets the copies of `holdfast webhooks --standby` see each other. Each copy (a *standby*) posts
/// its state and its cursor to a node, and reads the others' reports from the *board*, which is the
/// list `webhook_senders` in `GET /health`.
final class StandbyBoard {
    private let reader: ChangeReader
    private var lastWarning: String?

    private var client: ClusterClient { reader.client }
    private var query: String { reader.group.map { "?group=\($0)" } ?? "" }

    init(_ arguments: ParsedArguments) throws { reader = try ChangeReader(arguments) }

    /// Posts this standby's report, and returns the board. Nil if no node shows the board.
    func exchange(_ own: StandbyReport) throws -> Dispatcher.BoardView? {
        for _ in reader.nodes {
            let askedAt = SystemClock.monotonicNow()
            if let reports = try ask(client.nodes[0], posting: own) {
                warn(nil)
                let cursors = try ChangeCursor(own).candidates(in: reports, for: own.receiver)
                    .filter { try canContinue(from: $0) }
                return Dispatcher.BoardView(reports: reports, cursors: cursors, askedAt: askedAt)
            }
            client.switchToNextNode()
        }
        warn("no node shows the other standbys")
        return nil
    }

    private func warn(_ warning: String?) {
        if let warning, warning != lastWarning { report(warning, as: .warning) }
        lastWarning = warning
    }

    /// Whether the cluster can continue its feed from the cursor. The board also has cursors from
    /// before a restore, and those of forgotten changes.
    private func canContinue(from cursor: ChangeCursor) throws -> Bool {
        let page = try reader.page(after: cursor, waits: false, limit: 1)
        return page.map { cursor.sharesHistory(with: .after($0.next)) } ?? false
    }

    /// Nil if this node doesn't show the board.
    private func ask(_ node: String, posting own: StandbyReport) throws -> [StandbyReport]? {
        let post = ClusterClient.Call(
            method: .post, url: "\(node)/health/reports\(query)", body: own.body,
            retryPolicy: .always)
        switch (try? client.send(post, with: .key))?.status {
        case 204?: break
        case 401?, 403?:
            // This node may have been removed, and lack the key. Read the feed, which throws if the
            // cluster's members refuse the key too.
            _ = try reader.page(after: .latest)
            return nil
        default: return nil
        }
        // Skip a node that is cut off from its peers, because it doesn't hear of other standbys.
        guard reader.nodes.count == 1 || !client.isUnready(node, query: query) else { return nil }
        let get = ClusterClient.Call(
            method: .get, url: "\(node)/health\(query)", bodyBytesMax: 16 << 20)
        return (try? client.send(get, with: .key))?.document.flatMap(APIHealth.init)?.standbys
    }
}

/// A node's answer to `GET /health`.
private struct APIHealth {
    private enum Status: String {
        case ok, failing
    }

    let standbys: [StandbyReport]

    /// Nil for any other document, such as an error.
    init?(_ health: JSONValue) {
        guard health.decode("status", as: Status.self) != nil else { return nil }
        standbys = health.list("webhook_senders").compactMap { StandbyReport($0) }
    }
}

extension StandbyReport {
    fileprivate var body: [UInt8] {
        let fields: [(String, String?)] = [
            ("receiver", receiver), ("state", state.rawValue), ("cursor", cursor), ("start", start),
        ]
        let members = fields.compactMap { key, text in
            text.map { JSONValue.Member(key, .string($0)) }
        }
        return jsonBody {
            $0.field("program", WatchedProgram.webhooks.rawValue)
            $0.field("name", name)
            $0.field("standby", JSONValue.object(members))
        }
    }

    /// Nil for a state that only a later version knows.
    fileprivate init?(_ document: JSONValue) {
        guard let name = document["name"]?.text, let receiver = document["receiver"]?.text,
            let state = document.decode("state", as: State.self),
            let age = document["age_ms"]?.integer
        else { return nil }
        self.init(
            name: name, receiver: receiver, state: state, cursor: document["cursor"]?.text,
            start: document["start"]?.text)
        self.age = Milliseconds(age)
    }
}
