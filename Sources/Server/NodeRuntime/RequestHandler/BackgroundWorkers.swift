import Primitives
import SystemIO

/// Runs slow work on short-lived threads, and its completion handlers on the caller's thread. The
/// caller's loop may be the node's, where slow work would delay heartbeats.
final class BackgroundWorkers<Result: Sendable> {
    typealias Work = @Sendable () -> Result

    /// The limit on threads. Further work waits.
    private static var countMax: Int { 4 }

    private let results: Mailbox<(number: Int, result: Result)>
    /// The completion handlers, by the work's number.
    private var completions: [Int: (Result) -> Void] = [:]
    /// Oldest first. Each item belongs to a connection, which bounds their number.
    private var waiting: [(number: Int, work: Work)] = []
    private var lastNumber = 0
    private var inFlightCount = 0

    /// - Parameter wakeup: wakes the loop that calls `finish`.
    init(wakeup: Wakeup) { results = Mailbox(capacity: Self.countMax, wakeup: wakeup) }

    var isIdle: Bool { inFlightCount == 0 }

    /// - Parameter completion: called by `finish`, on the caller's thread.
    func start(_ work: @escaping Work, completion: @escaping (Result) -> Void) {
        lastNumber += 1
        completions[lastNumber] = completion
        waiting.append((lastNumber, work))
        startWaiting()
    }

    private func startWaiting() {
        while inFlightCount < Self.countMax, !waiting.isEmpty {
            let (number, work) = waiting.removeFirst()
            inFlightCount += 1
            let results = results
            // The mailbox has space for the results of all running work.
            let thread = try? Thread.start(name: "holdfast-side", priority: .low) {
                _ = results.offer((number, work()))
            }
            if thread == nil { _ = results.offer((number, work())) }
        }
    }

    /// Runs the completion handlers of the work that has finished since the last call.
    func finish() {
        guard inFlightCount > 0 else { return }
        var batch: [(number: Int, result: Result)] = []
        results.drain(into: &batch)
        inFlightCount -= batch.count
        startWaiting()
        for (number, result) in batch { completions.removeValue(forKey: number)?(result) }
    }
}
