import Primitives
import SystemIO

/// Reports once that the other end of a connection has sent nothing for too long.
final class SilenceTimer {
    private let loop: EventLoop
    private let timeout: Milliseconds
    private let expired: () -> Void
    private var heardAt: MonotonicTime
    private var timer: TimerID?

    init(on loop: EventLoop, timeout: Milliseconds, expired: @escaping () -> Void) {
        self.loop = loop
        self.timeout = timeout
        self.expired = expired
        heardAt = loop.now
        schedule()
    }

    deinit { cancel() }

    /// The time since the other end was last heard.
    var silence: Milliseconds { loop.now.milliseconds(since: heardAt) }

    /// The other end was heard. The loop's timer stays as it is, because this happens often.
    func reset() { heardAt = loop.now }

    func cancel() {
        if let timer { loop.cancel(timer) }
        timer = nil
    }

    private func schedule() {
        timer = loop.schedule(after: timeout - silence) { [weak self] in
            guard let self else { return }
            if silence < timeout { schedule() } else { expired() }
        }
    }
}
