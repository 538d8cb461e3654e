import Foundation
import Testing

/// Runs cluster tests concurrently, because they mostly wait for elections, timeouts and the disk.
/// A test blocks its thread, and Swift's pool has only one per processor, so these tests get their
/// own threads, as many as may run at once.
struct SideBySide: SuiteTrait, TestTrait, TestScoping {
    let isRecursive = true

    func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        try await withTaskExecutorPreference(ClusterThreads.shared) {
            try await NodeLogs.$current.withValue(NodeLogs()) { try await function() }
        }
    }
}

extension Trait where Self == SideBySide {
    static var sideBySide: Self { Self() }
}

private final class ClusterThreads: TaskExecutor {
    static let shared = ClusterThreads()

    private let queue = OperationQueue()

    private init() {
        queue.maxConcurrentOperationCount = 3 * ProcessInfo.processInfo.activeProcessorCount
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.addOperation { [self] in job.runSynchronously(on: asUnownedTaskExecutor()) }
    }
}
