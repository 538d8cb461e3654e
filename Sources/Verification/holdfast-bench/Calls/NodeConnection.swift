import SystemIO

/// A connection to one node, with its input and output buffers.
final class NodeConnection {
    let node: NodePlace
    let socket: StreamSocket
    var registration: Registration?
    var output = OutputBuffer(byteLimit: 1 << 20)
    /// The response buffer. The bytes in `unread` are valid.
    private(set) var input = [UInt8](repeating: 0, count: inputBytesUsual)
    private(set) var unread = 0..<0

    /// Larger than the answer to a hold or an order.
    private static let inputBytesUsual = 4_096

    init(node: NodePlace, socket: consuming StreamSocket) {
        self.node = node
        self.socket = socket
    }

    /// Reads from the socket once, and appends to the buffer.
    func readSocket() throws(SystemError) -> Received {
        if unread.upperBound == input.count {
            input.append(contentsOf: repeatElement(0, count: input.count))
        }
        let received = try socket.receiveBytes(into: &input, at: unread.upperBound)
        if case .bytes(let count) = received {
            unread = unread.lowerBound..<unread.upperBound + count
        }
        return received
    }

    /// Scans the first unread response.
    func scan() -> ResponseScan {
        // A span can outlive an access to a local variable, but not one to a class's property.
        let bytes = input
        return ResponseScan(bytes.span.extracting(unread))
    }

    /// Marks `count` bytes as read.
    func drop(_ count: Int) {
        unread = unread.dropFirst(count)
        if unread.isEmpty { unread = 0..<0 }
    }
}
