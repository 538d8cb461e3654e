import CommandSupport
import Primitives
import Synchronization
import SystemIO
package import Telemetry

/// Sends the webhooks of `holdfast dev` on a thread of its own, until the process ends. Pauses are
/// twenty times shorter than usual and last a second at most, because a test is waiting.
package final class DevWebhooks: Sendable {
    /// The flushes that were requested and finished so far.
    private let requestedCount = Atomic(0)
    private let finishedCount = Atomic(0)

    package init(to receiver: String, from node: String, filesIn folder: String, logger: Logger)
        throws
    {
        let options = [
            "--to": receiver, "--url": node, "--key-file": "\(folder)/seller-key",
            "--secret-file": "\(folder)/hook-secret", "--cursor-file": "\(folder)/hook-cursor",
        ]
        sharedLogger.withLock { $0 = logger }
        let arguments = try ParsedArguments(
            options.flatMap { [$0.key, $0.value] }, WebhookCommand.command.syntax)
        let daemon = HandOver(
            try WebhookDaemon(arguments) { min(Milliseconds($0.rawValue / 20), .seconds(1)) })
        _ = try Thread.start(name: "holdfast-hooks") { [self] in
            do {
                if let daemon = daemon.take() { try run(daemon) }
            } catch {
                logger.error("webhooks have stopped", ["reason": "\(error)"])
            }
            finishedCount.store(.max, ordering: .releasing)
        }
    }

    /// Keeps the sender from reporting that the node is gone, while the process ends.
    package func silence() {
        let silent = Logger(level: .error, node: nil, now: SystemClock.wallNow) { _ in }
        sharedLogger.withLock { $0 = silent }
    }

    /// Starts to wait for the delivery of all changes so far.
    package func beginFlush() { requestedCount.add(1, ordering: .releasing) }

    /// Whether the receiver has accepted those changes, or has failed to accept one.
    package var isFlushed: Bool {
        finishedCount.load(ordering: .acquiring) >= requestedCount.load(ordering: .acquiring)
    }

    private func run(_ daemon: WebhookDaemon) throws {
        try daemon.run {
            let count = requestedCount.load(ordering: .acquiring)
            if count > finishedCount.load(ordering: .acquiring), daemon.isCaughtUpOrFailing() {
                finishedCount.store(count, ordering: .releasing)
            }
            return false
        }
    }
}
