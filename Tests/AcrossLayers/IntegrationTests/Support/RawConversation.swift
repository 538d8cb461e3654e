import Glibc
import HTTPProtocol
import SystemIO
import Testing

/// A connection on which a test sends and reads raw bytes.
final class RawConversation {
    private let socket: Int32
    private var unread: [UInt8] = []

    /// Longer than any node takes to answer.
    private static let timeoutSeconds = 120

    /// - Parameter bufferBytes: keeps the kernel's receive buffer this small.
    init(to port: UInt16, bufferBytes: Int32? = nil) throws {
        socket = try loopbackSocket(port) {
            if var bytes = bufferBytes {
                setsockopt($0, SOL_SOCKET, SO_RCVBUF, &bytes, socklen_t(MemoryLayout<Int32>.size))
            }
            return connect($0, $1, $2)
        }
        var timeout = timeval(tv_sec: Self.timeoutSeconds, tv_usec: 0)
        let size = socklen_t(MemoryLayout<timeval>.size)
        guard setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, size) == 0 else {
            throw SystemError(operation: "setsockopt", errno: errno)
        }
    }

    /// Sends a request, and leaves its answer unread.
    convenience init(_ call: Call, to port: UInt16, bufferBytes: Int32? = nil) throws {
        try self.init(to: port, bufferBytes: bufferBytes)
        var bytes: [UInt8] = []
        try call.request(to: port).append(to: &bytes)
        try #require(Glibc.send(socket, bytes, bytes.count, 0) == bytes.count)
    }

    deinit { close(socket) }

    /// Sends all bytes, or as many as the node accepts before it closes the connection.
    func send(_ bytes: [UInt8]) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                Glibc.send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            guard count > 0 else { return }
            rest = rest.dropFirst(count)
        }
    }

    func send(_ text: String) { send(Array(text.utf8)) }

    /// One answer, byte for byte.
    struct Message {
        let statusLine: String
        /// The fields as they were written, in order.
        let fields: [(name: String, value: String)]
        let body: String

        subscript(name: String) -> String? { fields.first { $0.name == name }?.value }
        var json: JSONValue? { try? JSONValue(parsing: Array(body.utf8)) }
    }

    /// Reads the next answer.
    func next(answering method: HTTPMethod = .get) throws -> Message {
        var lines: [String] = []
        while case let line = try line(), !line.isEmpty { lines.append(line) }
        let fields = try lines.dropFirst().map { line in
            let colon = try #require(line.firstRange(of: ": "), "no field: \(line)")
            return (String(line[..<colon.lowerBound]), String(line[colon.upperBound...]))
        }
        let length = fields.first { $0.0 == "Content-Length" }.flatMap { Int($0.1) } ?? 0
        let body = try method == .head ? "" : take(length)
        return Message(statusLine: lines.first ?? "", fields: fields, body: body)
    }

    /// Reads until a line contains the text, and returns that line.
    func line(with text: String) throws -> String {
        while true {
            let line = try line()
            if line.contains(text) { return line }
        }
    }

    /// A few of the bytes that have arrived, without waiting for any.
    func readSome() -> String {
        var buffer = [UInt8](repeating: 0, count: 512)
        let count = recv(socket, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        return String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
    }

    /// Whether the node has closed the connection without sending more.
    func hasEnded() -> Bool {
        guard unread.isEmpty else { return false }
        var byte: UInt8 = 0
        return recv(socket, &byte, 1, 0) == 0
    }

    /// The next line, without its line ending.
    private func line() throws -> String {
        while true {
            if let end = unread.firstIndex(of: 0x0A) {
                defer { unread.removeFirst(end + 1) }
                let line = unread[..<end]
                return String(
                    decoding: line.last == 0x0D ? line.dropLast() : line, as: UTF8.self)
            }
            try receive()
        }
    }

    private func take(_ count: Int) throws -> String {
        while unread.count < count { try receive() }
        defer { unread.removeFirst(count) }
        return String(decoding: unread[..<count], as: UTF8.self)
    }

    private func receive() throws {
        var buffer = [UInt8](repeating: 0, count: 64 * 1_024)
        let count = recv(socket, &buffer, buffer.count, 0)
        guard count > 0 else {
            throw ClusterFailure(
                "the connection ended (\(count)) after \(String(decoding: unread, as: UTF8.self))")
        }
        unread += buffer[..<count]
    }
}
