import CommandSupport
import HTTPProtocol
import Inventory
import SystemIO
import Primitives

/// How an `OrganizerClient` reaches its cluster. Tests put a node in memory here.
protocol ClusterConnection {
    var nodes: [String] { get }
    /// How many threads may make calls at once, each with a copy.
    var threadsMax: Int { get }
    var makeCopy: @Sendable () throws -> ClusterClient { get }
    func answerOfAnyNode(to call: ClusterClient.Call) throws(CommandError) -> ClusterClient.Answer
    func wait(_ span: Milliseconds)
    func groups(at url: String) -> ReachedGroups
    func groupsThatKnowKey(at url: String) -> ReachedGroups
    func stream(
        _ url: String, silence: Milliseconds, accept: String?,
        _ take: @escaping (ResponseHead, [UInt8]) -> ClusterClient.Demand) throws(CommandError)
}

extension ClusterClient: ClusterConnection {
    var threadsMax: Int { 32 }
}

/// The API calls that an organizer's commands make. Each is idempotent, so it may be retried.
///
/// A *group* is one of several clusters that share an address. Lists such as `/events` are read
/// from each group in turn.
struct OrganizerClient {
    /// One page of a list.
    private struct Page {
        let elements: [JSONValue]
        let nextCursor: String?

        init(_ page: JSONValue?) {
            elements = page?.list("data") ?? []
            nextCursor = page?["next_cursor"]?.text
        }
    }

    private final class Memory {
        var groups: ReachedGroups?
    }

    private let client: any ClusterConnection
    private let memory = Memory()
    private var url: String { client.nodes[0] }

    /// The answer for a venue includes all of its seats.
    private static let answerBytesMax = 256 * 1_024 * 1_024

    /// - Parameter spares: the nodes that take over if the one in `--url` fails.
    init(_ arguments: ParsedArguments, spares: [String] = []) throws(CommandError) {
        let client = try ClusterClient(keyFile: arguments.keyFile, of: "an organizer")
        client.nodes = [arguments.url] + spares
        self.client = client
    }

    init(_ client: any ClusterConnection) { self.client = client }

    var threadsMax: Int { client.threadsMax }

    /// Makes the same client for another thread.
    var makeCopy: @Sendable () throws -> OrganizerClient {
        { [make = client.makeCopy] in OrganizerClient(try make()) }
    }

    /// - Parameter path: starts with a slash, and includes the query.
    func read(_ path: String) throws(CommandError) -> ClusterClient.Answer {
        try client.answerOfAnyNode(to: call(.get, path))
    }

    /// Nil if there is no such thing, or if it has gone with its archived event.
    func readIfKnown(_ path: String) throws(CommandError) -> JSONValue? {
        var call = call(.get, path)
        call.handledStatuses = [404, 410]
        let answer = try client.answerOfAnyNode(to: call)
        return answer.status == 200 ? answer.document : nil
    }

    /// The key is derived from the body, so a command with an unknown outcome can safely be run
    /// again.
    static func idempotencyKey(of body: [UInt8]) -> String {
        "shell-" + Hex.encode(SHA256.digest(body).bytes.prefix(16).map(\.self))
    }

    /// Creates a resource, or finds the one that the same request created earlier.
    /// - Parameter key: an explicit idempotency key, to create a second resource from the same
    ///   request.
    func create(
        _ path: String, _ body: [UInt8], key: String?
    ) throws(CommandError) -> ClusterClient.Answer {
        var call = call(.post, path, body)
        call.headers.append(("Idempotency-Key", key ?? Self.idempotencyKey(of: body)))
        let answer = try client.answerOfAnyNode(to: call)
        if answer.fields.text("idempotent-replayed") != nil, !answer.isAfterLostAttempt {
            writeToStandardError(
                "This already exists, so nothing was created. To create another, use --key WORD.\n")
        }
        return answer
    }

    func sendWrite(
        _ method: HTTPMethod, _ path: String, _ body: [UInt8] = [],
        headers: [(name: StaticString, value: String)] = []
    ) throws(CommandError) -> ClusterClient.Answer {
        var call = call(method, path, body)
        call.headers += headers
        return try client.answerOfAnyNode(to: call)
    }

    /// Writes only if the resource hasn't changed since it was read. Returns nil if it has.
    func sendWrite(
        _ method: HTTPMethod, _ path: String, _ body: [UInt8],
        ifUnchangedSince read: ClusterClient.Answer
    ) throws(CommandError) -> ClusterClient.Answer? {
        var call = call(method, path, body)
        if let tag = read.fields.text("etag") { call.headers.append(("If-Match", tag)) }
        call.handledStatuses = [412]
        let answer = try client.answerOfAnyNode(to: call)
        return answer.status == 412 ? nil : answer
    }

    /// Creates a resource at this path. Returns false if one already exists.
    func putIfAbsent(_ path: String, _ body: [UInt8]) throws(CommandError) -> Bool {
        var call = call(.put, path, body)
        call.headers.append(("If-None-Match", "*"))
        call.handledStatuses = [412]
        return try client.answerOfAnyNode(to: call).status != 412
    }

    /// All elements of a paginated list.
    func list(_ path: String, _ query: [(String, String)] = []) throws(CommandError)
        -> [JSONValue]
    {
        var elements: [JSONValue] = []
        var cursor: String?
        let progress = Progress()
        repeat {
            let parts = (query + (cursor.map { [("cursor", $0)] } ?? [])).map {
                "\($0)=\(percentEncoded($1))"
            }
            let target = parts.isEmpty ? path : "\(path)?\(parts.joined(separator: "&"))"
            let page = Page(try read(target).document)
            elements += page.elements
            progress.add(page.elements.count) { "read \($0) rows" }
            cursor = page.nextCursor
        } while cursor != nil
        return elements
    }

    func wait(_ span: Milliseconds) { client.wait(span) }

    var groups: ReachedGroups { client.groups(at: url) }
    /// Asks only once, because a command may search for each line of a file.
    var groupsThatKnowKey: ReachedGroups {
        let groups = memory.groups ?? client.groupsThatKnowKey(at: url)
        memory.groups = groups
        return groups
    }

    /// The elements of a list that each group has, group by group.
    func listInAllGroups(
        _ path: String, _ query: [(String, String)]
    ) throws(CommandError) -> [JSONValue] {
        let groups = groupsThatKnowKey
        guard groups.count > 1 else { return try list(path, query) }
        var elements: [JSONValue] = []
        for group in groups.numbers { elements += try list(path, query, in: group) }
        return elements
    }

    func list(
        _ path: String, _ query: [(String, String)], in group: Int
    ) throws(CommandError) -> [JSONValue] {
        do throws(CommandError) {
            return try list(path, query + [("group", "\(group)")])
        } catch {
            throw CommandError("group \(group) doesn't answer with its list: \(error)")
        }
    }

    /// Like `list`, but returns nil if the cluster doesn't have the event.
    func listIfKnown(_ path: String) throws(CommandError) -> [JSONValue]? {
        do throws(CommandError) {
            return try list(path)
        } catch {
            guard error.problem == .notFound else { throw error }
            return nil
        }
    }

    /// Passes a table for spreadsheets to `take` as it arrives.
    func readTable(_ path: String, _ take: @escaping ([UInt8]) -> Void) throws(CommandError) {
        try client.stream(url + path, silence: .seconds(60), accept: "text/csv") { _, piece in
            take(piece)
            return .more
        }
    }

    private func call(
        _ method: HTTPMethod, _ path: String, _ body: [UInt8] = []
    ) -> ClusterClient.Call {
        ClusterClient.Call(
            method: method, url: path, body: body,
            headers: body.isEmpty ? [] : [("Content-Type", "application/json")],
            retryPolicy: .always, bodyBytesMax: Self.answerBytesMax)
    }
}

/// A path without an id, for a call that goes to this group.
func path(_ start: String, in group: GroupID?) -> String {
    group.flatMap { $0 == .first ? nil : "\(start)?group=\($0.rawValue)" } ?? start
}

/// A path of the API with an id that the user has typed.
func path(_ start: String, _ id: String, _ end: String = "") -> String {
    "\(start)/\(percentEncoded(id))\(end)"
}

extension CommandError {
    /// The node's reason for a refusal. Nil if there is none, or if this version doesn't know it.
    var problem: ProblemCode? { problemCode.flatMap(ProblemCode.init) }
}
