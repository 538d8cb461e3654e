import Primitives
import SystemIO

/// A pool of connections for one kind of request, with a queue of the jobs that wait for one. Each
/// kind has its own pool, because real buyers don't wait for each other's connections.
final class ConnectionPool<Job> {
    private var callers: [Caller] = []
    /// By connection: the job whose answer it waits for.
    private var jobs: [Job?]
    /// The free connections. The last one is used first, so a connection opens only when all open
    /// ones are busy.
    private var idle: [Int]
    private var waiting: ArraySlice<Job> = []
    /// The `ETag` of the answer that is being handled.
    private(set) var answerTag = ""
    private let send: (Job, Caller) -> Void

    /// - Parameters:
    ///   - retries: whether a call is repeated if the cluster is overloaded, or silent for five
    ///     seconds. Otherwise the first answer counts, as in a browser.
    ///   - send: begins the job's call.
    ///   - answered: gets the answer that ends the call.
    init(
        loop: EventLoop, nodes: ClusterNodes, connections: Int, retries: Bool = false,
        send: @escaping (Job, Caller) -> Void,
        answered: @escaping (Job, _ status: UInt16, _ body: Span<UInt8>) -> Void
    ) {
        self.send = send
        jobs = Array(repeating: nil, count: connections)
        idle = Array(0..<connections)
        callers = idle.map { number in
            let caller = Caller(loop: loop, nodes: nodes, timeout: .seconds(retries ? 5 : 30))
            caller.retriesWhenBusy = retries
            caller.handler = { [unowned self] status, body in
                guard let job = jobs[number].take() else { return }
                idle.append(number)
                answerTag = callers[number].answerTag
                answered(job, status, body)
                sendWaiting()
            }
            return caller
        }
    }

    var isIdle: Bool { idle.count == callers.count }
    var hasFreeConnection: Bool { !idle.isEmpty }
    var unanswered: [Job] { jobs.compactMap { $0 } + waiting }

    func add(_ job: Job) {
        waiting.append(job)
        sendWaiting()
    }

    /// Closes the connections, and returns the jobs that have no answer.
    func abandon() -> [Job] {
        for caller in callers { caller.abandon() }
        return unanswered
    }

    private func sendWaiting() {
        while !waiting.isEmpty, let number = idle.popLast() {
            let job = waiting.removeFirst()
            jobs[number] = job
            send(job, callers[number])
        }
    }
}
