package import Primitives
package import SystemIO

/// The condition that a test waited for never became true.
package struct NeverHappened: Error {
    package init() {}
}

/// How long a test waits for what must happen: far longer than it takes.
package let waitLimit = Milliseconds.seconds(60)

/// A loop with a wakeup that nobody else holds.
package func makeLoop(_ clock: LoopClock = .system) throws -> EventLoop {
    try EventLoop(wakeup: Wakeup(), clock: clock)
}

/// Runs `iterate` until the condition holds.
package func iterate(
    _ iterate: () throws -> Void, within limit: Milliseconds = waitLimit, until isDone: () -> Bool
) throws {
    let deadline = SystemClock.monotonicNow() + limit
    while !isDone() {
        guard SystemClock.monotonicNow() < deadline else { throw NeverHappened() }
        try iterate()
    }
}

extension EventLoop {
    /// Iterates until the condition holds.
    package func iterate(until isDone: () -> Bool) throws {
        try TestSupport.iterate({ iterate(waitingAtMost: Milliseconds(50)) }, until: isDone)
    }
}

extension SocketAddress {
    /// 127.0.0.1 and a port of the kernel's choice.
    package static var loopback: SocketAddress { .ipv4(0x7F00_0001, port: 0) }
}
