import CLinux
import Glibc
import Primitives

/// Accepts TCP connections at one address, or at all addresses of a name.
package struct ListeningSocket: ~Copyable, Sendable {
    /// To register with a loop: an epoll(7) set of the sockets, readable while one of them is.
    package let descriptor: Descriptor
    private let sockets: [BoundSocket]

    /// The first address at which it listens. If port 0 was requested, this has the port that the
    /// kernel chose.
    package var address: SocketAddress { sockets[0].address }
    /// Every address at which it listens, all with one port.
    package var addresses: [SocketAddress] { sockets.map(\.address) }

    /// Listens at the address, with `SO_REUSEADDR`, so that a restart does not wait for old
    /// connections to time out. Throws errno `EADDRINUSE` when another socket listens there. The
    /// kernel cuts the backlog to `net.core.somaxconn`.
    package init(at address: SocketAddress, backlog: Int32 = 4_096) throws(SystemError) {
        try self.init(at: [address], backlog: backlog)
    }

    /// Listens at all of a name's addresses that this machine has, because clients may try any of
    /// them first. Throws if it has none.
    package init(at addresses: [SocketAddress], backlog: Int32 = 4_096) throws(SystemError) {
        var sockets: [BoundSocket] = []
        var unavailable: SystemError?
        for address in addresses {
            // All addresses use the port that the kernel chose for the first.
            let port = address.port == 0 ? sockets.first?.address.port ?? 0 : address.port
            do throws(SystemError) {
                sockets.append(
                    try BoundSocket(at: address.with(port: port), backlog: backlog, .alone))
            } catch {
                // The address belongs to another machine, or IPv6 is off.
                guard [EADDRNOTAVAIL, EAFNOSUPPORT].contains(error.errno) else { throw error }
                unavailable = unavailable ?? error
            }
        }
        if sockets.isEmpty, let unavailable { throw unavailable }
        try self.init(sockets)
    }

    private init(_ sockets: [BoundSocket]) throws(SystemError) {
        invariant(!sockets.isEmpty, "a listener without an address")
        let set = Descriptor(
            owning: try checked("epoll_create1") { epoll_create1(Int32(EPOLL_CLOEXEC)) })
        let number = set.rawValue
        for socket in sockets {
            var event = epoll_event(events: EPOLLIN.rawValue, data: epoll_data_t())
            try checked("epoll_ctl") {
                epoll_ctl(number, EPOLL_CTL_ADD, socket.descriptor.rawValue, &event)
            }
        }
        descriptor = set
        self.sockets = sockets
    }

    /// Opens another socket at the same addresses. The kernel spreads new connections evenly over
    /// the sockets, by a hash of their addresses (`SO_REUSEPORT`, socket(7)). If all loops watched
    /// one socket, the first idle loop would take every connection of a burst.
    ///
    /// The first socket is bound without the option, so that a port in use is still an error. The
    /// option is set afterwards, which works because Linux's inet_csk_get_port checks it when the
    /// next socket binds. If the system refuses the option, both accept from one queue.
    package func sibling(backlog: Int32 = 4_096) throws(SystemError) -> ListeningSocket {
        var siblings: [BoundSocket] = []
        for socket in sockets {
            siblings.append(
                SocketOption.sharePort.set(on: socket.descriptor)
                    ? try BoundSocket(at: socket.address, backlog: backlog, .withSiblings) : socket)
        }
        return try ListeningSocket(siblings)
    }

    /// Calls shutdown(2). On Linux, the kernel then refuses new connections, and resets those that
    /// haven't been accepted yet.
    package func stopListening() {
        for socket in sockets { _ = shutdown(socket.descriptor.rawValue, Int32(SHUT_RD)) }
    }

    /// Accepts the next connection, as a non-blocking socket with `TCP_NODELAY`. Call it until it
    /// returns nil. Throws if the process or machine is out of descriptors or memory. The
    /// connection then waits and this socket stays ready, so deregister it for a while.
    package func accept() throws(SystemError) -> StreamSocket? {
        for socket in sockets {
            if let accepted = try socket.accept() { return accepted }
        }
        return nil
    }
}

/// One listening socket.
private final class BoundSocket: Sendable {
    enum Sharing {
        case alone
        /// `SO_REUSEPORT`.
        case withSiblings
    }

    let descriptor: Descriptor
    let address: SocketAddress

    init(at address: SocketAddress, backlog: Int32, _ sharing: Sharing) throws(SystemError) {
        let type = streamType | Int32(SOCK_NONBLOCK.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        let descriptor = Descriptor(
            owning: try checked("socket") { socket(address.family, type, 0) })
        let number = descriptor.rawValue
        SocketOption.reuseAddress.set(on: descriptor)
        if case .withSiblings = sharing { SocketOption.sharePort.set(on: descriptor) }
        Self.prepareConnections(descriptor)
        guard address.withSystemAddress({ bind(number, $0, $1) }) == 0 else {
            // Even EINVAL is an address error here: a link-local address without its scope.
            throw SystemError(operation: "bind \(address)", errno: errno)
        }
        try checked("listen \(address)") { listen(number, backlog) }
        self.address = try SocketAddress("getsockname", of: descriptor, getsockname)
        self.descriptor = descriptor
    }

    /// Accepted connections inherit these options (tcp(7)). A phone that loses its network would
    /// silently keep its connection for hours, so it is dropped after a minute without an answer.
    /// The kernel holds little unsent data, so a slow client's responses wait in `HTTPServer`,
    /// which limits their total size.
    private static func prepareConnections(_ descriptor: borrowing Descriptor) {
        SocketOption.noDelay.set(on: descriptor)
        SocketOption.keepAlive.set(on: descriptor)
        SocketOption.keepAliveIdle.set(on: descriptor, to: 60)
        SocketOption.keepAliveInterval.set(on: descriptor, to: 15)
        SocketOption.userTimeout.set(on: descriptor, to: 60_000)
        SocketOption.unsentMax.set(on: descriptor, to: 256 << 10)
    }

    /// See `ListeningSocket.accept`.
    func accept() throws(SystemError) -> StreamSocket? {
        let number = descriptor.rawValue
        while true {
            let flags = Int32(SOCK_NONBLOCK.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
            let accepted = uninterrupted { accept4(number, nil, nil, flags) }
            if accepted >= 0 {
                return StreamSocket(Descriptor(owning: accepted))
            }
            switch errno {
            // EINVAL: a sibling that shares this socket has stopped listening.
            case EAGAIN, EINVAL: return nil
            // The connection failed before it was accepted. accept(2) says to try the next one.
            case ECONNABORTED, EPROTO, ENETDOWN, ENOPROTOOPT, EHOSTDOWN, ENONET, EHOSTUNREACH,
                EOPNOTSUPP, ENETUNREACH:
                continue
            case let code: throw systemError("accept \(address)", code)
            }
        }
    }
}
