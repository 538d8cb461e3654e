import Glibc
import Primitives
import SystemIO

/// A limited number of connections on which the visitors in `holdfast-bench peak` ask for an
/// event's stream of updates. After a refusal, the next visitor uses the same connection, because a
/// browser wouldn't open a new one either.
final class VisitorStreams {
    /// What has happened to a visitor's stream.
    enum StreamEvent {
        case opened
        /// The id of the latest message.
        case reached(String)
        case refused(status: UInt16)
        case ended
    }

    private enum Use {
        case free
        case asking(visitor: Int, answer: [UInt8])
        case following(visitor: Int)
    }

    var handler: (_ visitor: Int, StreamEvent) -> Void = { _, _ in }
    var bytesByNode: [Int]
    /// The most that one node has sent within a second of the clock.
    private(set) var busiestSecondBytes = 0
    private var recentByNode: [(second: UInt64, bytes: Int)]
    private let loop: EventLoop
    private let streams: EventStreams
    private let nodes: [SocketAddress]
    private var uses: [Use]
    /// The free connections, by node. The last one is used first, because it may still be open.
    private var free: [[Int]]
    private var askCount = 0

    init(loop: EventLoop, nodes: [SocketAddress], event: String, connections: Int) {
        self.loop = loop
        self.nodes = nodes
        recentByNode = nodes.map { _ in (0, 0) }
        streams = EventStreams(loop: loop, event: event, subscribers: connections)
        uses = Array(repeating: .free, count: connections)
        free = nodes.indices.map { Array(stride(from: $0, to: connections, by: nodes.count)) }
        bytesByNode = nodes.map { _ in 0 }
        streams.handler = { [unowned self] in receive($1, on: $0) }
        streams.lossHandler = { [unowned self] in release($0, reporting: .ended) }
    }

    var followingCount: Int { uses.count { if case .following = $0 { true } else { false } } }

    /// Asks the nodes in turn. Returns false if there is no connection for the request.
    func ask(for visitor: Int, request: [UInt8]) -> Bool {
        askCount += 1
        let node = askCount % nodes.count
        guard let connection = free[node].popLast() else { return false }
        uses[connection] = .asking(visitor: visitor, answer: [])
        streams.send(request, for: connection, to: nodes[node])
        return true
    }

    private func receive(_ bytes: Span<UInt8>, on connection: Int) {
        switch uses[connection] {
        case .free: streams.close(connection)
        case .asking(let visitor, let start):
            let answer = start + [UInt8](copying: bytes)
            if answer.starts(with: "HTTP/1.1 200".utf8) {
                uses[connection] = .following(visitor: visitor)
                handler(visitor, .opened)
                receive(answer.span, on: connection)
            } else if case .whole(let response) = ResponseScan(answer.span) {
                if response.ending == .close { streams.close(connection) }
                release(connection, reporting: .refused(status: response.status))
            } else {
                uses[connection] = .asking(visitor: visitor, answer: answer)
            }
        case .following(let visitor):
            countBytes(bytes.count, from: connection % nodes.count)
            let (id, isLastChunk) = bytes.withUnsafeBytes {
                (Self.lastID(in: $0), $0.suffix(5).elementsEqual("0\r\n\r\n".utf8))
            }
            if let id { handler(visitor, .reached(id)) }
            guard isLastChunk else { return }
            streams.close(connection)
            release(connection, reporting: .ended)
        }
    }

    private func countBytes(_ count: Int, from node: Int) {
        let second = loop.now.nanoseconds / 1_000_000_000
        if recentByNode[node].second != second { recentByNode[node] = (second, 0) }
        recentByNode[node].bytes += count
        busiestSecondBytes = max(busiestSecondBytes, recentByNode[node].bytes)
        bytesByNode[node] += count
    }

    private func release(_ connection: Int, reporting event: StreamEvent) {
        switch uses[connection] {
        case .free: return
        case .asking(let visitor, _), .following(let visitor):
            uses[connection] = .free
            free[connection % nodes.count].append(connection)
            handler(visitor, event)
        }
    }

    /// The last `id:` line's value in these bytes. It uses memchr(3), because streams can bring
    /// hundreds of megabytes a second. An id that is split between two reads or chunks is missed,
    /// which only makes a map seem older.
    private static func lastID(in bytes: UnsafeRawBufferPointer) -> String? {
        guard let base = bytes.baseAddress else { return nil }
        var start = 0
        var id = Range<Int>?.none
        while let lineFeed = memchr(base + start, 10, bytes.count - start) {
            let end = UnsafeRawPointer(lineFeed) - base
            // A line that ends in a carriage return was cut off by the end of a chunk.
            if bytes[start..<end].starts(with: "id: ".utf8), bytes[end - 1] != UInt8(ascii: "\r") {
                id = (start + 4)..<end
            }
            start = end + 1
        }
        return id.map { String(decoding: bytes[$0], as: UTF8.self) }
    }
}
