import Glibc
package import SystemIO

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
