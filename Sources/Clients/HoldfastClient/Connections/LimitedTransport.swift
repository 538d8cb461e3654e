import Foundation
import Synchronization

/// Limits how many attempts are under way, and so how many connections are in use. The other
/// attempts wait for their turn, and that time counts towards their timeouts.
final class LimitedTransport: HoldfastTransport {
    /// Sleeps until an attempt's deadline, and is cancelled to wake the attempt sooner.
    private typealias Alarm = Task<Void, Never>

    private struct Waiter {
        let alarm: Alarm
        /// When half of the attempt's time is over.
        let staleAt: ContinuousClock.Instant
    }

    private struct Origin {
        var runningCount = 0
        /// Oldest first.
        var waiters: [Waiter] = []
    }

    private struct State {
        var origins: [String: Origin] = [:]
        /// The waiters that count as running, but haven't woken yet.
        var admitted: Set<Alarm> = []
    }

    static let shared = LimitedTransport(ConnectionPool.shared)
    /// libcurl takes three file descriptors for a connection, so this leaves half of them to the
    /// program. Dispatch crashes if it can't get one.
    static let connectionsMax = sysconf(Int32(_SC_OPEN_MAX)) / 6

    private let transport: any HoldfastTransport
    private let attemptsMax: Int
    private let now: @Sendable () -> ContinuousClock.Instant
    private let state = Mutex(State())

    init(
        _ transport: any HoldfastTransport, attemptsMax: Int = connectionsMax,
        now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
    ) {
        self.transport = transport
        self.attemptsMax = attemptsMax
        self.now = now
    }

    func send(_ request: HoldfastRequest) async throws -> HoldfastResponse {
        var request = request
        let origin = "\(request.url.host() ?? ""):\(request.url.port ?? 0)"
        let deadline = now() + request.timeout
        if let alarm = enter(origin, timeout: request.timeout) {
            try await awaitTurn(at: origin, alarm)
            request.timeout = deadline - now()
        }
        defer { leave(origin) }
        guard request.timeout > .zero, !Task.isCancelled else { throw NoResponse() }
        return try await transport.send(request)
    }

    /// Counts the attempt as running and returns nil, or else queues it and returns its alarm.
    private func enter(_ origin: String, timeout: Duration) -> Alarm? {
        state.withLock { state in
            if mayBegin(at: origin, in: state) {
                state.origins[origin, default: Origin()].runningCount += 1
                return nil
            }
            let alarm = Alarm { try? await Task.sleep(for: timeout) }
            state.origins[origin]?.waiters.append(.init(alarm: alarm, staleAt: now() + timeout / 2))
            return alarm
        }
    }

    /// Each origin gets one attempt, because a silent node may have taken all the others.
    private func mayBegin(at origin: String, in state: State) -> Bool {
        state.origins[origin, default: Origin()].runningCount == 0
            || state.origins.values.reduce(0) { $0 + $1.runningCount } < attemptsMax
    }

    /// Throws if the deadline or a cancellation comes first.
    private func awaitTurn(at origin: String, _ alarm: Alarm) async throws {
        await withTaskCancellationHandler {
            await alarm.value
        } onCancel: {
            alarm.cancel()
        }
        try state.withLock { state in
            if state.admitted.remove(alarm) != nil { return }
            if let index = state.origins[origin]?.waiters.firstIndex(where: { $0.alarm == alarm }) {
                state.origins[origin]?.waiters.remove(at: index)
            }
            throw NoResponse()
        }
    }

    private func leave(_ origin: String) {
        let next = state.withLock { state in
            state.origins[origin]?.runningCount -= 1
            return admitNext(in: &state)
        }
        next?.cancel()
    }

    private func admitNext(in state: inout State) -> Alarm? {
        // The origin with the fewest attempts goes first, so one long queue starves no other.
        let neediest = state.origins.lazy.filter { !$0.value.waiters.isEmpty }
            .min { ($0.value.runningCount, $0.key) < ($1.value.runningCount, $1.key) }?.key
        guard let neediest, mayBegin(at: neediest, in: state),
            var origin = state.origins.removeValue(forKey: neediest)
        else { return nil }
        // Under lasting overload, the oldest attempt is always about to time out. If it went first,
        // the nodes would carry out every request, and no answer would ever come in time.
        let time = now()
        let index = origin.waiters.firstIndex { $0.staleAt > time } ?? origin.waiters.count - 1
        let alarm = origin.waiters.remove(at: index).alarm
        origin.runningCount += 1
        state.origins[neediest] = origin
        state.admitted.insert(alarm)
        return alarm
    }
}
