import Glibc
package import Primitives
package import SystemIO

// Helpers for tests that wait for event loops and sockets, with a time limit.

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

extension StreamSocket {
    /// Connects, and waits until the kernel has accepted the connection.
    package static func connected(to address: SocketAddress) throws -> StreamSocket {
        let socket = try StreamSocket.connect(to: address)
        var request = pollfd(fd: socket.descriptor.rawValue, events: Int16(POLLOUT), revents: 0)
        guard poll(&request, 1, 10_000) == 1 else { throw NeverHappened() }
        try socket.connectionResult()
        return socket
    }

    /// - Parameter whenFull: lets the other end read. By default, a full socket is an error.
    package func sendAll(
        _ bytes: [UInt8], whenFull: () throws -> Void = { throw NeverHappened() }
    ) throws {
        var output = OutputBuffer(byteLimit: 1)
        output.append(bytes)
        while try output.flush(to: self) == .blocked { try whenFull() }
    }
}
