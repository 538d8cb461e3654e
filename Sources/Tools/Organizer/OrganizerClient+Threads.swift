import Synchronization
import SystemIO

extension OrganizerClient {
    /// Works on several jobs at once, each thread with its own client, so that many requests share
    /// one write to the nodes' logs. After a failure, no further job is begun.
    /// - Returns: the results, in the order of the jobs.
    func inParallel<Job: Sendable, Value: Sendable>(
        _ jobs: [Job], threadsMax: Int = .max,
        _ work: @escaping @Sendable (Job, OrganizerClient) throws -> Value
    ) throws -> [Value] {
        let threadCount = min(threadsMax, self.threadsMax, jobs.count)
        guard threadCount > 1 else { return try jobs.map { try work($0, self) } }
        let queue = JobQueue<Value>(count: jobs.count)
        let run: @Sendable () -> Void = { [makeCopy] in
            do {
                let client = try makeCopy()
                while let index = queue.takeJob() {
                    let value = try work(jobs[index], client)
                    queue.state.withLock { $0.results[index] = value }
                }
            } catch {
                queue.state.withLock { $0.failure = $0.failure ?? error }
            }
        }
        var threads: [Thread] = []
        for _ in 0..<threadCount {
            do {
                threads.append(try Thread.start(name: "requests") { run() })
            } catch {
                if threads.isEmpty { throw error }
            }
        }
        for thread in threads { thread.join() }
        let state = queue.state.withLock { $0 }
        if let failure = state.failure { throw failure }
        return state.results.compactMap(\.self)
    }
}

private final class JobQueue<Value: Sendable>: Sendable {
    let state: Mutex<(started: Int, results: [Value?], failure: (any Error)?)>

    init(count: Int) { state = Mutex((0, Array(repeating: nil, count: count), nil)) }

    func takeJob() -> Int? {
        state.withLock { state in
            guard state.failure == nil, state.started < state.results.count else { return nil }
            state.started += 1
            return state.started - 1
        }
    }
}
