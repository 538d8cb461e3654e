package import Primitives
package import SystemIO
package import Telemetry

/// A service that a `ServerProcess` runs.
package protocol StoppableService: AnyObject {
    /// The log message for a failed iteration.
    static var failureMessage: StaticString { get }
    /// Runs one iteration of its loop. After an error, the process ends at once.
    func iterate() throws
    /// Stops accepting connections, and closes the open ones after their answers.
    func stop()
    /// Whether all connections have closed. Use it after `stop`.
    var hasNoConnections: Bool { get }
}

/// Runs a server as a process. It serves until a signal arrives, then stops gracefully.
package final class ServerProcess<Service: StoppableService> {
    /// The arrows name the states that can follow.
    private enum State {
        /// → stopping, ended
        case serving
        /// No new connections are accepted, but open ones get their answers. → ended
        case stopping
        case ended(exitCode: Int32)
    }

    private let loop: EventLoop
    package let service: Service
    private let signals: SignalReader
    private let logger: Logger
    private var state = State.serving

    private static var stopTimeout: Milliseconds { .seconds(5) }
    /// The exit status that shells report for a process that SIGINT ended.
    private static var interrupted: Int32 { 130 }

    /// - Parameter makeService: called once, with the loop that it will run on.
    package init(logger: Logger, _ makeService: (EventLoop) throws -> Service) throws {
        self.logger = logger
        StopSignal.block()
        _ = try? ProcessUsage.raiseDescriptorLimit()
        loop = try EventLoop(wakeup: Wakeup())
        signals = try SignalReader()
        service = try makeService(loop)
        _ = try loop.register(signals.descriptor, for: .read) { [unowned self] _ in readSignals() }
    }

    /// Runs on the main thread until the service has ended.
    /// - Returns: the process's exit code.
    package func run() -> Int32 {
        while true {
            do {
                try service.iterate()
            } catch {
                logger.error(Service.failureMessage, ["reason": .string("\(error)")])
                return ExitCode.failure
            }
            if case .stopping = state, service.hasNoConnections {
                state = .ended(exitCode: ExitCode.success)
            }
            if case .ended(let exitCode) = state {
                logger.info("stopped", ["exit_code": .integer(Int64(exitCode))])
                return exitCode
            }
        }
    }

    private func readSignals() {
        do throws(SystemError) {
            while let signal = try signals.next() { handleSignal(signal) }
        } catch {
            logger.error("signals can't be read", ["reason": .string("\(error)")])
            state = .ended(exitCode: ExitCode.failure)
        }
    }

    private func handleSignal(_ signal: StopSignal) {
        switch (signal, state) {
        case (.terminate, .serving), (.interrupt, .serving):
            logger.info("stopping")
            state = .stopping
            service.stop()
            loop.schedule(after: Self.stopTimeout) { [unowned self] in end(ExitCode.success) }
        case (.interrupt, .stopping):
            end(Self.interrupted)
        case (.hangUp, _), (.terminate, _), (.interrupt, .ended):
            break
        }
    }

    private func end(_ exitCode: Int32) {
        if case .stopping = state { state = .ended(exitCode: exitCode) }
    }
}

extension Milliseconds {
    /// How long a payment program lets a node's request wait for the bank. After three seconds, the
    /// node would close the connection and report the program as unreachable.
    package static let paymentAnswerTimeout = Milliseconds(2_500)
}
