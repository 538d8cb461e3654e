/// Extracts a body from the byte stream, however it is framed.
struct BodyDecoder {
    private enum Step {
        case complete
        /// Bytes still to come. Never zero.
        case length(Int)
        case chunked(ChunkedDecoder)
        case untilClose
    }

    private var step: Step
    private let bodyBytesMax: Int
    private var total = 0

    /// Between messages: nothing to decode.
    init() {
        step = .complete
        bodyBytesMax = 0
    }

    /// A declared length above the limit is refused before any of the body is read.
    init(_ framing: BodyFraming, bodyBytesMax: Int) throws(HTTPParseError) {
        self.bodyBytesMax = bodyBytesMax
        switch framing {
        case .empty:
            step = .complete
        case .length(let count):
            guard count <= bodyBytesMax else { throw .bodyTooLarge }
            step = .length(count)
        case .chunked:
            step = .chunked(ChunkedDecoder())
        case .untilClose:
            step = .untilClose
        }
    }

    var isComplete: Bool {
        switch step {
        case .complete: true
        case .length, .chunked, .untilClose: false
        }
    }

    /// Whether the body ends when the connection does.
    var endsAtClose: Bool {
        switch step {
        case .untilClose: true
        case .complete, .length, .chunked: false
        }
    }

    /// Decodes as much of the buffer as possible and appends it to `body`.
    /// - Returns: how many bytes to drop from the buffer.
    mutating func decode(
        _ buffer: ReceiveBuffer, onto body: inout [UInt8], limits: HTTPLimits
    ) throws(HTTPParseError) -> Int {
        let bytes = buffer.bytes.span.extracting(buffer.unread)
        switch step {
        case .complete:
            return 0
        case .length(let remaining):
            let part = bytes.extracting(0..<min(remaining, bytes.count))
            part.withUnsafeBufferPointer { body.append(contentsOf: $0) }
            step = part.count == remaining ? .complete : .length(remaining - part.count)
            return part.count
        case .chunked(var chunks):
            // Taken out of the enum while it changes, because its arrays would otherwise be copied.
            step = .complete
            let consumed = try chunks.decode(
                bytes, onto: &body, bodyBytesMax: bodyBytesMax, limits: limits)
            if !chunks.isComplete { step = .chunked(chunks) }
            return consumed
        case .untilClose:
            guard bytes.count <= bodyBytesMax - total else { throw .bodyTooLarge }
            total += bytes.count
            bytes.withUnsafeBufferPointer { body.append(contentsOf: $0) }
            return bytes.count
        }
    }
}

/// Bytes that have arrived and aren't parsed yet. An idle connection's buffer uses almost no
/// memory, because there are tens of thousands of them.
struct ReceiveBuffer {
    /// An array with more capacity than this is freed once everything in it is parsed.
    private static let idleBytesMax = 1_024

    /// Only `unread` counts. Swift 6.3 can't return a span from a computed property, so callers
    /// slice it themselves.
    private(set) var bytes: [UInt8] = []
    private var start = 0

    var count: Int { bytes.count - start }
    /// The part of `bytes` that hasn't been dropped.
    var unread: Range<Int> { start..<bytes.count }

    /// Copies the first `length` unread bytes.
    func append(first length: Int, to output: inout [UInt8]) {
        bytes.span.extracting(start..<start + length).withUnsafeBufferPointer {
            output.append(contentsOf: $0)
        }
    }

    mutating func append(_ arrived: Span<UInt8>) {
        if start > 0 {
            bytes.removeSubrange(..<start)
            start = 0
        }
        arrived.withUnsafeBufferPointer { bytes.append(contentsOf: $0) }
    }

    mutating func drop(_ length: Int) {
        start += length
        guard start == bytes.count else { return }
        bytes.removeAll(keepingCapacity: bytes.capacity <= ReceiveBuffer.idleBytesMax)
        start = 0
    }
}
