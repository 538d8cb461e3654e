import HTTPProtocol
import Primitives
import SystemIO

/// What all benchmark runs have in common: the event loop, the cluster, and the calls that prepare
/// a sale.
struct Driver {
    let loop: EventLoop
    let nodes: ClusterNodes
    let key: AdminKey
    /// A random name, which makes this run's ids and idempotency keys unique.
    let name: String
    let progress: Progress
    let client: BlockingClient

    init(loop: EventLoop, nodes: ClusterNodes, key: AdminKey, progress: Progress = Progress()) {
        self.loop = loop
        self.nodes = nodes
        self.key = key
        self.progress = progress
        var random = SecureRandom()
        name = String(random.nextUInt64() >> 32, radix: 36)
        client = BlockingClient(loop: loop, nodes: nodes)
    }

    /// Creates a venue or an event, and returns its id.
    /// - Parameter part: distinguishes it from the other things that this run creates.
    func create(
        _ path: String, _ idField: String, part: String, body: [UInt8]
    ) throws(BenchError) -> String {
        try client.expect(201, "POST \(path)") {
            $0.appendRequest("POST", path, key: key, idempotencyKey: "\(name)-\(part)", body: body)
        } reading: {
            (try? JSONValue(parsing: $0))?[idField]?.text
        }
    }

    /// A writer of requests that look like a browser's.
    /// - Parameter secretFile: the file with the secret for buyers' tokens.
    func browsers(secretFile: String) throws(BenchError) -> Browsers {
        let secret = try AdminKey.read(secretFile).text
        return Browsers(secret: Array(secret.utf8), run: name, now: SystemClock.wallNow())
    }

    /// Changes the settings of an event's waiting room.
    func setQueue(of eventID: String, _ body: String) throws(BenchError) {
        let path = "/events/\(eventID)/queue"
        try client.expect(200, "PUT \(path)") {
            $0.appendRequest("PUT", path, key: key, body: Array(body.utf8))
        }
    }
}

extension EventLoop {
    func run(until deadline: MonotonicTime, while isBusy: () -> Bool = { true }) {
        while isBusy(), now < deadline { iterate(waitingAtMost: Milliseconds(10)) }
    }
}

/// An error that prevents a run. Flaws that a run finds in the cluster go in its report instead.
enum BenchError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The command line is invalid.
    case usage(String)
    case file(String, reason: String)
    case system(String)
    /// No definite answer arrived in time.
    /// - Parameter unknownLeader: the leader's address, if it isn't among the given nodes.
    case unanswered(call: String, seconds: Int64, unknownLeader: SocketAddress? = nil)
    /// An answer that the run can't continue with.
    case unexpected(call: String, status: UInt16, body: String)

    var description: String {
        switch self {
        case .usage(let reason): reason
        case .file(let path, let reason): "\(path): \(reason)"
        case .system(let reason): reason
        case .unanswered(let call, let seconds, nil): "\(call): no answer within \(seconds) s"
        case .unanswered(let call, let seconds, let unknownLeader?):
            "\(call): no answer within \(seconds) s; "
                + "add the leader, \(unknownLeader), to --nodes"
        case .unexpected(let call, let status, let body):
            "\(call) returned status \(status): \(body)"
        }
    }

    init(_ error: SystemError) { self = .system("\(error)") }
}
