import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// Reads the feed of changes (`GET /changes`) and other documents for the mail and webhook daemons.
/// If a node fails, it tries the next one, until some node answers.
final class ChangeReader {
    /// Tests replace this, to record pauses and to skip them.
    var shorten = { (pause: Milliseconds) in pause }

    let client: ClusterClient
    private let keyFile: String
    /// The first node is the one in use.
    var nodes: [String] { client.nodes }
    /// The group to follow, if several clusters share the address. Nil for the default group.
    let group: UInt8?

    static let answerBytesMax = 64 << 20
    /// The default `limit` of `GET /changes`.
    static let pageChangesMax = 100

    init(_ arguments: ParsedArguments) throws {
        keyFile = try arguments.required("--key-file")
        let nodes = try Self.nodes(in: arguments)
        client = try ClusterClient(keyFile: keyFile, of: "a seller")
        client.nodes = nodes
        group = try arguments.integer("--group")
    }

    static func nodes(in arguments: ParsedArguments) throws -> [String] {
        var nodes = arguments.values("--url").map(\.withoutTrailingSlashes)
        if nodes.isEmpty { nodes = [arguments.url] }
        if let node = nodes.first(where: { HTTPURL($0) == nil }) {
            throw UsageError("--url: \(node) is not a node's URL such as http://host:port")
        }
        return nodes
    }

    /// Logs a reminder if there are other groups. Each group needs a daemon of its own, and nothing
    /// else would show that one is missing.
    func reportOtherGroups() {
        guard group == nil, client.groups(at: nodes[0]).numbers.count > 1 else { return }
        report("following group 0 only. Run a copy for each other group, with --group N")
    }

    func reporter(for program: WatchedProgram, _ identity: String) -> HealthReporter {
        HealthReporter(program, identity, to: nodes, group: group, keyFile: keyFile)
    }

    /// - Parameter waits: whether an empty page may wait for the next change.
    /// - Returns: nil if the cluster can't continue from the cursor.
    func page(
        after cursor: ChangeCursor, waits: Bool = true, limit: Int? = nil
    ) throws(CommandError) -> ChangePage? {
        let query: [String] =
            switch cursor {
            case .oldest, .first: []
            case .latest: ["after=latest"]
            case .after(let end), .between(_, let end):
                ["after=\(percentEncoded(end))", "wait_seconds=\(waits ? 5 : 0)"]
            }
        let page = try page(query + (limit.map { ["limit=\($0)"] } ?? []))
        // If the feed now begins with another change, the cluster has dropped an undelivered one.
        if case .first(let id) = cursor, page?.changes.first?.id != id { return nil }
        return page
    }

    /// The cursor for the moment that was restored. Nil if the cluster wasn't restored since this
    /// cursor, or has forgotten the changes after that moment.
    func restoredMoment(before cursor: ChangeCursor) throws(CommandError) -> String? {
        try page(["after=\(percentEncoded(cursor.end ?? "latest"))", "rewind=restore"])?.next
    }

    private func page(_ parameters: [String]) throws(CommandError) -> ChangePage? {
        let query = (parameters + (group.map { ["group=\($0)"] } ?? [])).joined(separator: "&")
        let path = query.isEmpty ? "/changes" : "/changes?\(query)"
        return try read(path, "a list of changes", unless: [.changesGone]) { ChangePage($0) }
    }

    /// Reads the current document at a path, such as an order. Nil if the cluster no longer has it.
    func document(_ path: String) throws(CommandError) -> JSONValue? {
        try read(
            "\(path)\(path.contains("?") ? "&" : "?")consistency=linearizable", "a document",
            unless: [.notFound, .eventArchived]
        ) { answer in
            let isProblem = answer?["code"] != nil
            return isProblem ? nil : answer
        }
    }

    /// Tries until a node answers.
    /// - Parameter wanted: what the answer should be, for the log.
    /// - Returns: nil if the node answers with one of the `problemCodes`.
    func read<Value>(
        _ path: String, _ wanted: String, unless problemCodes: [ProblemCode],
        _ parse: (JSONValue?) -> Value?
    ) throws(CommandError) -> Value? {
        var failures = 0
        while true {
            let call = ClusterClient.Call(
                method: .get, url: nodes[0] + path, bodyBytesMax: Self.answerBytesMax,
                handledStatuses: problemCodes.contains(.notFound) ? [404, 410] : [410])
            var reason = "\(nodes[0]) didn't answer with \(wanted)"
            do throws(CommandError) {
                let document = try client.answer(to: call).document
                let code = document?.decode("code", as: ProblemCode.self)
                if let code, problemCodes.contains(code) { return nil }
                if let value = parse(document) {
                    if failures > 0 { report("reading changes from \(nodes[0])") }
                    return value
                }
            } catch {
                if error.isAboutKey { throw error }
                reason = error.reason
            }
            client.switchToNextNode()
            // Pause only after a full round, in which every node has failed. The pause stays short,
            // because a shop waits for `cluster.restored` when a long repair ends. Instead, ever
            // fewer rounds are logged.
            let (rounds, tried) = failures.quotientAndRemainder(dividingBy: nodes.count)
            let isMidRound = tried + 1 < nodes.count
            let span = isMidRound ? Milliseconds.zero : .seconds(1)
            if rounds.nonzeroBitCount <= 1 || rounds.isMultiple(of: 64) {
                report("\(reason); trying \(nodes[0])\(isMidRound ? "" : " in 1 s")", as: .warning)
            }
            pause(span)
            failures += 1
        }
    }

    /// Pauses unless there is a backlog, so that changes accumulate. Reads count against the key's
    /// quota.
    func rest(after page: ChangePage) {
        if page.changes.count < Self.pageChangesMax { pause(Milliseconds(250)) }
    }

    private func pause(_ span: Milliseconds) {
        SystemClock.sleep(until: SystemClock.monotonicNow() + shorten(span))
    }
}
