import HTTPProtocol
import Primitives
import SystemIO

/// The part that all runs have in common: the loop, the cluster, and the calls that prepare a sale.
struct Driver {
    let loop: EventLoop
    let nodes: ClusterNodes
    let key: AdminKey
    /// Makes this run's keys unique.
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

    /// - Parameter secretFile: has the secret for buyers' tokens.
    func browsers(secretFile: String) throws(BenchError) -> Browsers {
        let secret = try AdminKey.read(secretFile).text
        return Browsers(secret: Array(secret.utf8), run: name, now: SystemClock.wallNow())
    }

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
