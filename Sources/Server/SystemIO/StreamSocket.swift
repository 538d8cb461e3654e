import Glibc
package import Primitives

/// The result of receiving.
package enum Received: Hashable, Sendable {
    /// At least one byte. If the buffer isn't full, no more have arrived yet.
    case bytes(Int)
    /// Nothing has arrived yet. The loop reports when something does.
    case wouldBlock
    /// The peer has ended its stream.
    case closed
}

/// A non-blocking TCP connection. It uses `TCP_NODELAY` because every write is at least a whole
/// message, so waiting for a fuller segment would only add delay.
package struct StreamSocket: ~Copyable, Sendable {
    package let descriptor: Descriptor

    /// Takes a connected stream socket that does not block.
    package init(_ descriptor: consuming Descriptor) {
        self.descriptor = descriptor
    }

    /// Begins to connect. Once the loop reports `.write` or `.failed`, `connectionResult` says
    /// whether it succeeded. Throws at once when there is no route or no descriptor left.
    package static func connect(to address: SocketAddress) throws(SystemError) -> StreamSocket {
        let type = streamType | Int32(SOCK_NONBLOCK.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        let descriptor = Descriptor(
            owning: try checked("socket") { socket(address.family, type, 0) })
        SocketOption.noDelay.set(on: descriptor)
        let number = descriptor.rawValue
        let result = address.withSystemAddress { Glibc.connect(number, $0, $1) }
        // After EINTR, too, the attempt continues by itself (connect(2)).
        guard result == 0 || errno == EINPROGRESS || errno == EINTR else {
            // Even EINVAL is an address error here: a link-local address without its scope.
            throw SystemError(operation: "connect \(address)", errno: errno)
        }
        return StreamSocket(descriptor)
    }

    /// Throws if the attempt to connect has failed (`SO_ERROR`), such as errno `ECONNREFUSED`.
    package func connectionResult() throws(SystemError) {
        let number = descriptor.rawValue
        var code: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        try checked("getsockopt") { getsockopt(number, SOL_SOCKET, SO_ERROR, &code, &length) }
        if code != 0 { throw SystemError(operation: "connect", errno: code) }
    }

    /// Receives into `buffer` from `start` up to its count, so that one buffer serves all of a
    /// caller's connections. Throws when the connection is broken, such as errno `ECONNRESET`.
    package func receiveBytes(
        into buffer: inout [UInt8], at start: Int = 0
    ) throws(SystemError) -> Received {
        invariant(start < buffer.count, "no room: \(start) of \(buffer.count) bytes are taken")
        let number = descriptor.rawValue
        let count = buffer.withUnsafeMutableBytes { bytes in
            let space = UnsafeMutableRawBufferPointer(rebasing: bytes[start...])
            return uninterrupted { recv(number, space.baseAddress, space.count, 0) }
        }
        switch count {
        case 0: return .closed
        case 1...: return .bytes(count)
        default:
            let code = errno
            if code == EAGAIN { return .wouldBlock }
            throw systemError("recv", code)
        }
    }

    /// Breaks the connection (errno `ETIMEDOUT`) when sent bytes stay unacknowledged, or the peer's
    /// receive window closed, for this long (`TCP_USER_TIMEOUT`, tcp(7)). By default the kernel
    /// retransmits for a quarter of an hour.
    package func limitUnacknowledged(to span: Milliseconds) {
        SocketOption.userTimeout.set(on: descriptor, to: Int32(clamping: span.rawValue))
    }

    /// Whether the other end has ended its stream or reset the connection, even if bytes that it
    /// sent before are unread.
    package var hasPeerClosed: Bool {
        // POLLRDHUP, which Glibc's Swift module leaves out.
        var request = pollfd(fd: descriptor.rawValue, events: 0x2000, revents: 0)
        return uninterrupted { poll(&request, 1, 0) } > 0
    }

    /// Ends our stream, after all sent bytes. Bytes can still be received.
    package func shutdownSending() throws(SystemError) {
        let number = descriptor.rawValue
        try checked("shutdown") { shutdown(number, Int32(SHUT_WR)) }
    }

    /// The other end's address. Throws errno `ENOTCONN` when the connection has ended.
    package func peerAddress() throws(SystemError) -> SocketAddress {
        try SocketAddress("getpeername", of: descriptor, getpeername)
    }
}
