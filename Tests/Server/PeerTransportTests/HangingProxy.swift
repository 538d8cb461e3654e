import SystemIO
import TestSupport

/// A TCP proxy whose open connections can hang while new ones work. It never passes on a close.
final class HangingProxy {
    /// The fate of the bytes in one direction of a connection.
    enum Flow {
        case forwarded
        case discarded
        case unread
    }

    private struct Connection {
        let dialler: RawPeer
        let acceptor: RawPeer
        var toAcceptor = Flow.forwarded
        var toDialler = Flow.forwarded
        /// How many more reads are forwarded, in both directions together.
        var readsLeft: Int
    }

    private let socket: ListeningSocket
    private let target: SocketAddress
    private var connections: [Connection] = []
    /// The first connection hangs after this many messages.
    var firstReadsMax = Int.max
    /// The most bytes that one iteration forwards in each direction.
    var bytesPerIteration = 4_096

    init(to target: SocketAddress) throws {
        socket = try listener()
        self.target = target
    }

    var address: SocketAddress { socket.address }
    var connectionCount: Int { connections.count }

    /// Changes the connections that are open now.
    func hang(toAcceptor: Flow, toDialler: Flow) {
        for index in connections.indices {
            connections[index].toAcceptor = toAcceptor
            connections[index].toDialler = toDialler
        }
    }

    func iterate() throws {
        while let dialler = try socket.accept() {
            let acceptor = RawPeer(try .connected(to: target))
            connections.append(
                Connection(
                    dialler: RawPeer(dialler), acceptor: acceptor,
                    readsLeft: connections.isEmpty ? firstReadsMax : .max))
        }
        for (index, pair) in connections.enumerated() {
            pump(pair.dialler, pair.acceptor, pair.toAcceptor, &connections[index].readsLeft)
            pump(pair.acceptor, pair.dialler, pair.toDialler, &connections[index].readsLeft)
        }
    }

    private func pump(_ source: RawPeer, _ sink: RawPeer, _ flow: Flow, _ readsLeft: inout Int) {
        var bytes = [UInt8](repeating: 0, count: bytesPerIteration)
        guard flow != .unread,
            case .bytes(let count)? = try? source.socket.receiveBytes(into: &bytes),
            flow == .forwarded, readsLeft > 0
        else { return }
        readsLeft -= 1
        try? sink.send(Array(bytes[..<count]))
    }
}
