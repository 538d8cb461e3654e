import Primitives
import SystemIO

/// An answer that is owed. The finding or the timeout sends it, whichever comes first.
final class Reply {
    private let loop: EventLoop
    private var timer: TimerID?

    init(_ loop: EventLoop, timeout: Milliseconds, timedOut: @escaping () -> Void) {
        self.loop = loop
        timer = loop.schedule(after: timeout) { [weak self] in
            guard let self, timer.take() != nil else { return }
            timedOut()
        }
    }

    /// Claims the answer. Returns false if it was already claimed.
    func end() -> Bool {
        guard let timer = timer.take() else { return false }
        loop.cancel(timer)
        return true
    }
}
