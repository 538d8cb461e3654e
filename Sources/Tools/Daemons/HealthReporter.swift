import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO

/// Reports a daemon's state to the nodes, which show it in `GET /health`. The state is either
/// "well" or an *incident*, which is a message for the operator. The reporter has a thread of its
/// own, because a daemon may wait for minutes, and the nodes treat silence as an incident.
final class HealthReporter: Sendable {
    private enum State: Equatable {
        case well
        case failing(String)
    }

    private let program: WatchedProgram
    private let name: String
    private let nodes: [String]
    private let group: UInt8?
    private let keyFile: String?
    /// Nil until the daemon has done some of its work, and after its end.
    private let latest = Mutex<(state: State, oldestChange: WallTime?, at: MonotonicTime)?>(nil)

    /// Short for a backup, because `holdfast check-shop` waits for its next report.
    private var interval: Milliseconds { .seconds(program == .backup ? 3 : 10) }
    /// A daemon that was well, and then records nothing for this long, is reported as stuck.
    private static let iterationMax = Milliseconds.seconds(150)

    /// - Parameters:
    ///   - identity: tells this copy of the program from others, also after a restart.
    ///   - machine: begins the copy's name in the nodes' metrics.
    init(
        _ program: WatchedProgram, _ identity: String, to nodes: [String], group: UInt8? = nil,
        keyFile: String?, machine: String? = nil
    ) {
        self.program = program
        let digest = Hex.encode(SHA256.first128(Array(identity.utf8)))
        name = machine.map { "\($0)-\(digest.prefix(8))" } ?? digest
        self.nodes = nodes
        self.group = group
        self.keyFile = keyFile
    }

    /// Call this in each iteration of the work.
    /// - Parameter incident: says what to do. Nil if all is well.
    func record(_ incident: String?) { record(incident, oldestChange: nil) }

    /// - Parameter oldestChange: the time of the oldest change that waits for its webhook.
    func record(_ incident: String?, oldestChange: WallTime?) {
        latest.withLock {
            $0 = (incident.map { .failing($0) } ?? .well, oldestChange, SystemClock.monotonicNow())
        }
    }

    /// Reports while `work` runs, and also the error that ends it.
    func reportWhileRunning(_ work: () throws -> Void) throws {
        // The thread inherits the mask, so that the daemon alone decides when it may be stopped.
        StopSignal.block()
        _ = try Thread.start(name: "holdfast-health") { [self] in keepReporting() }
        StopSignal.unblock()
        do {
            try work()
        } catch {
            latest.withLock { $0 = nil }
            if let client = makeClient() {
                send(.failing("`holdfast \(program.rawValue)` has stopped: \(error)"), with: client)
            }
            throw error
        }
    }

    private func makeClient() -> ClusterClient? {
        let client = try? ClusterClient(keyFile: keyFile)
        client?.nodes = nodes
        return client
    }

    private func keepReporting() {
        guard let client = makeClient() else { return }
        // `holdfast offsite` reads the backup's settings, so the warning names that file.
        let (option, settingsOwner) =
            [.backup, .offsite].contains(program) ? ("its URLs", .backup) : ("`--url`", program)
        let nodeListWatch = client.watchNodeList(
            of: "holdfast \(program.rawValue)",
            in: "\(option) in /etc/holdfast-\(settingsOwner.rawValue)/settings", group: group
        ) { report($0, as: .warning) }
        var sent: (state: State?, at: MonotonicTime) = (nil, .zero)
        while true {
            client.wait(Milliseconds(500))
            let now = SystemClock.monotonicNow()
            guard case (var state, let oldestChange, let recordedAt)? = latest.withLock({ $0 })
            else {
                continue
            }
            if state == .well, let incident = nodeListWatch?.incident { state = .failing(incident) }
            if state == .well, now > recordedAt + Self.iterationMax {
                state = .failing("`holdfast \(program.rawValue)` makes no progress. See its log.")
            }
            guard state != sent.state || now >= sent.at + interval else { continue }
            send(state, oldestChange: oldestChange, with: client)
            sent = (state, now)
        }
    }

    /// Posts the state to one node after another, until a node that is in touch with the others
    /// accepts it. That node passes the report on.
    private func send(_ state: State, oldestChange: WallTime? = nil, with client: ClusterClient) {
        let query = group.map { "?group=\($0)" } ?? ""
        let body = jsonBody {
            $0.field("program", program.rawValue)
            $0.field("name", name)
            if case .failing(let incident) = state { $0.field("problem", incident) }
            if let oldestChange { $0.field("oldest_change_at", oldestChange.text) }
        }
        for _ in nodes {
            let node = client.nodes[0]
            let call = ClusterClient.Call(
                method: .post, url: "\(node)/health/reports\(query)", body: body,
                retryPolicy: .always)
            let status = (try? client.send(call, with: .key))?.status
            if status == 204, nodes.count == 1 || !client.isUnready(node, query: query) { return }
            client.switchToNextNode()
        }
    }
}

/// A `HealthReporter` for a daemon that may run on several machines. Nodes identify a daemon by its
/// folder's path, which is the same on each machine. So the machine's name is added, or one
/// machine's good report would replace another machine's problem.
struct MachineReporter {
    private let health: HealthReporter
    private let machine: String?

    init(
        _ program: WatchedProgram, _ path: String, on machine: String?, to nodes: [String],
        keyFile: String?
    ) {
        let identity = machine.map { "\($0):\(path)" } ?? path
        health = HealthReporter(program, identity, to: nodes, keyFile: keyFile, machine: machine)
        self.machine = machine
    }

    /// - Parameter incident: nil if all is well.
    func record(_ incident: String?) { health.record(incident.map(located)) }

    func reportWhileRunning(_ work: () throws -> Void) throws {
        try health.reportWhileRunning {
            do {
                try work()
            } catch  where machine != nil {
                throw CommandError(located("\(error)"))
            }
        }
    }

    private func located(_ text: String) -> String { machine.map { "On \($0): \(text)" } ?? text }
}
