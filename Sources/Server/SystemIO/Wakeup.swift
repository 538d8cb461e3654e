import CLinux
import Glibc
import Primitives
import Synchronization

/// Wakes one receiving thread, which is in `EventLoop.iterate` or `Mailbox.wait`, from any other
/// thread. The receiver announces when it goes to sleep, so a signal to a busy receiver costs one
/// atomic exchange, and any number of signals to a sleeping one cost one write.
@usableFromInline package final class Wakeup: Sendable {
    /// The receiver's state. In the comments, an arrow names the states that can follow.
    private enum Receiver: UInt8, AtomicRepresentable {
        /// It checks its mailboxes before it sleeps. → asleep, signalled
        case awake
        /// Blocked or about to be, so the next signal must write. → awake, signalled
        case asleep
        /// It must check its mailboxes again. Further signals add nothing. → awake, asleep
        case signalled
    }

    private let receiver = Atomic(Receiver.awake)
    /// A non-blocking eventfd(2).
    let descriptor: Descriptor

    package init() throws(SystemError) {
        let flags = Int32(EFD_CLOEXEC) | Int32(EFD_NONBLOCK)
        descriptor = Descriptor(owning: try checked("eventfd") { eventfd(0, flags) })
    }

    /// Makes the receiver check its mailboxes. It sees all of the sender's earlier writes.
    @usableFromInline package func signal() {
        if receiver.exchange(.signalled, ordering: .acquiringAndReleasing) == .asleep {
            makeReady()
        }
    }

    /// Makes the descriptor readable, whatever the receiver's state.
    func makeReady() {
        let result = uninterrupted { eventfd_write(descriptor.rawValue, 1) }
        // EAGAIN means that the counter is at its maximum, which also wakes the receiver.
        invariant(result == 0 || errno == EAGAIN, "eventfd write failed: errno \(errno)")
    }

    /// Receiver: announces a sleep. After `.signalled`, it must check its mailboxes instead.
    func prepareToSleep() -> SleepPermission {
        receiver.exchange(.asleep, ordering: .acquiringAndReleasing) == .signalled
            ? .signalled : .granted
    }

    /// Receiver: ends a sleep. Call this before checking the mailboxes.
    func finishSleep() {
        _ = receiver.exchange(.awake, ordering: .acquiringAndReleasing)
    }

    /// Receiver without a loop: blocks until a signal, at most `timeout` (nil: for ever). May
    /// return early.
    func wait(atMost timeout: Milliseconds?) {
        defer { finishSleep() }
        guard prepareToSleep() == .granted else { return }
        var request = pollfd(fd: descriptor.rawValue, events: Int16(POLLIN), revents: 0)
        let limit = timeout.map { Int32(clamping: $0.rawValue) } ?? -1
        // An interruption counts as an early return, because the caller knows its deadline.
        guard poll(&request, 1, limit) == 1 else { return }
        var count: eventfd_t = 0
        _ = eventfd_read(descriptor.rawValue, &count)
    }
}

/// Whether a receiver may go to sleep.
enum SleepPermission {
    case granted
    case signalled
}
