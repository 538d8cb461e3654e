import Primitives
import SystemIO

/// The calls of one kind that are in flight, and the requests that wait for each.
///
/// Calls are identified by their subject, such as a payment's id, so that none runs twice at once.
/// If a node times out and asks again, its new request waits for the same call.
struct InFlightCalls<Waiter> {
    private(set) var waiting: [String: [UInt64: Waiter]] = [:]
    private var lastTicket: UInt64 = 0

    /// Identifies one waiter, so that it can be removed when it times out.
    struct Ticket {
        let subject: String
        fileprivate let number: UInt64
    }

    func isInFlight(_ subject: String) -> Bool { waiting[subject] != nil }

    /// Adds a waiter. If it is the first for its subject, the caller must begin the call.
    mutating func add(_ waiter: Waiter, for subject: String) -> Ticket {
        lastTicket += 1
        waiting[subject, default: [:]][lastTicket] = waiter
        return Ticket(subject: subject, number: lastTicket)
    }

    /// Removes a waiter that has timed out. Returns nil if it was already answered.
    mutating func remove(_ ticket: Ticket) -> Waiter? {
        waiting[ticket.subject]?.removeValue(forKey: ticket.number)
    }

    /// Ends the call, and returns its waiters.
    mutating func end(_ subject: String) -> [Waiter] {
        (waiting.removeValue(forKey: subject) ?? [:]).sorted { $0.key < $1.key }.map(\.value)
    }
}

/// Ensures that a request is answered exactly once: by its result or by its timeout, whichever
/// comes first.
final class PendingReply {
    private let loop: EventLoop
    private var timer: TimerID?

    init(_ loop: EventLoop, timeout: Milliseconds, timedOut: @escaping () -> Void) {
        self.loop = loop
        timer = loop.schedule(after: timeout) { [weak self] in
            guard let self, timer.take() != nil else { return }
            timedOut()
        }
    }

    /// Cancels the timeout. Returns true if the caller may answer, or false if the request was
    /// already answered.
    func claim() -> Bool {
        guard let timer = timer.take() else { return false }
        loop.cancel(timer)
        return true
    }
}
