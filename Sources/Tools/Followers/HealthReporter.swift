import API
import CommandSupport
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO

/// Tells the nodes how a follower is, for `GET /health`. It has a thread of its own, because a
/// follower may wait for minutes, and silence counts as a problem.
final class HealthReporter: Sendable {
    private enum State: Equatable {
        case well
        case failing(String)
    }

    private let program: WatchedProgram
    private let name: String
    private let urls: [String]
    private let keyFile: String?
    /// Nil until the follower has done some of its work, and after its end.
    private let latest = Mutex<(state: State, at: MonotonicTime)?>(nil)

    private static let interval = Milliseconds.seconds(10)
    /// A follower that hasn't been well for this long is stuck.
    private static let turnMax = Milliseconds.seconds(150)

    /// - Parameter identity: tells this copy of the program from others, also after a restart.
    init(
        _ program: WatchedProgram, _ identity: String, to nodes: [String], group: UInt8? = nil,
        keyFile: String?
    ) {
        self.program = program
        name = Hex.encode(SHA256.first128(Array(identity.utf8)))
        urls = nodes.map { "\($0)/health/reports\(group.map { "?group=\($0)" } ?? "")" }
        self.keyFile = keyFile
    }

    /// Call this in each turn of the work.
    /// - Parameter problem: says what to do. Nil if all is well.
    func note(_ problem: String?) {
        latest.withLock { $0 = (problem.map { .failing($0) } ?? .well, SystemClock.monotonicNow()) }
    }

    /// Reports while `work` runs, and also the error that ends it.
    func accompany(_ work: () throws -> Void) throws {
        // The thread inherits the mask, so that the follower alone decides when it may be stopped.
        StopSignal.block()
        _ = try Thread.start(name: "holdfast-health") { [self] in keepReporting() }
        StopSignal.unblock()
        do {
            try work()
        } catch {
            latest.withLock { $0 = nil }
            var urls = urls
            send(.failing("`holdfast \(program.rawValue)` has stopped: \(error)"), to: &urls)
            throw error
        }
    }

    private func keepReporting() {
        var urls = urls
        var sent: (state: State?, at: MonotonicTime) = (nil, .zero)
        while true {
            SystemClock.sleep(until: SystemClock.monotonicNow() + Milliseconds(500))
            let now = SystemClock.monotonicNow()
            guard case (var state, let notedAt)? = latest.withLock({ $0 }) else { continue }
            if state == .well, now > notedAt + Self.turnMax {
                state = .failing("`holdfast \(program.rawValue)` makes no progress. See its log.")
            }
            guard state != sent.state || now >= sent.at + Self.interval else { continue }
            send(state, to: &urls)
            sent = (state, now)
        }
    }

    /// One node is enough, because it tells the others. Older ones answer 404.
    private func send(_ state: State, to urls: inout [String]) {
        let body = jsonBody {
            $0.field("program", program.rawValue)
            $0.field("name", name)
            if case .failing(let problem) = state { $0.field("problem", problem) }
        }
        let client = try? ClusterClient(keyFile: keyFile)
        for url in urls {
            let call = ClusterClient.Call(method: .post, url: url, body: body)
            if (try? client?.send(call, with: .key))?.status == 204 { return }
            urls.append(urls.removeFirst())
        }
    }
}
