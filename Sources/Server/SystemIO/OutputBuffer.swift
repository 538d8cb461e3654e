import Primitives
import Glibc

/// How a flush ended.
package enum Flushed: Hashable, Sendable {
    /// Nothing is left to send.
    case everything
    /// The socket is full. Flush again when the loop reports `.write`.
    case blocked
}

/// A queue of chunks to send, several of which go out in one system call. Large chunks aren't
/// copied, so one array can wait in the buffers of several connections. Small chunks are joined.
@usableFromInline package struct OutputBuffer: Sendable {
    /// Chunks up to this size are copied to the end of the last one while that stays small.
    private static let gatherBytesMax = 4_096
    /// The capacity of a new chunk. It fits the response to a hold, and with an array's header, it
    /// is the largest block that malloc's thread cache keeps.
    private static let messageBytesUsual = 992
    private static let vectorsMax = 16

    private var chunks: [[UInt8]] = []
    /// A small chunk that has been sent. The next message is written over it.
    private var spare: [UInt8] = []
    /// The first chunk that isn't fully sent, and how many of its bytes are.
    private var head = 0
    private var headSent = 0
    /// How many bytes wait.
    @usableFromInline package private(set) var count = 0
    /// Once this many bytes are waiting, no more are accepted.
    @usableFromInline package let byteLimit: Int

    package init(byteLimit: Int) {
        invariant(byteLimit > 0, "an output buffer of \(byteLimit) bytes takes nothing")
        self.byteLimit = byteLimit
    }

    @inlinable package var isEmpty: Bool { count == 0 }
    /// Whether further chunks are refused. The limit is exceeded by less than one chunk.
    @inlinable package var isFull: Bool { count >= byteLimit }

    /// Queues a chunk. Returns false if the buffer is full.
    package mutating func offer(_ chunk: [UInt8]) -> Bool {
        guard !isFull else { return false }
        append(chunk)
        return true
    }

    /// Lets `write` append a message in place. If the buffer is full, returns false instead.
    package mutating func offer(writing write: (inout [UInt8]) -> Void) -> Bool {
        guard !isFull else { return false }
        append(writing: write)
        return true
    }

    /// Queues a chunk regardless of the limit. Use it for data that must not be dropped, and is
    /// bounded elsewhere.
    package mutating func append(_ chunk: [UInt8]) {
        guard !chunk.isEmpty else { return }
        count += chunk.count
        if chunk.count <= Self.gatherBytesMax, tailTakesMore {
            chunks[chunks.count - 1].append(contentsOf: chunk)
        } else {
            chunks.append(chunk)
        }
    }

    /// Lets `write` append a message in place, regardless of the limit.
    package mutating func append(writing write: (inout [UInt8]) -> Void) {
        if !tailTakesMore {
            chunks.append(spare.recycle())
            // A response is written in parts, so reserving space for all of them saves allocations.
            chunks[chunks.count - 1].reserveCapacity(Self.messageBytesUsual)
        }
        let before = chunks[chunks.count - 1].count
        write(&chunks[chunks.count - 1])
        let written = chunks[chunks.count - 1].count - before
        invariant(written >= 0, "the writer removed \(-written) queued bytes")
        count += written
        if count == 0 { reset() }
    }

    /// Sends until nothing is left or the socket is full. Throws when the connection is broken,
    /// such as errno `EPIPE`.
    package mutating func flush(
        to socket: borrowing StreamSocket
    ) throws(SystemError) -> Flushed {
        while count > 0 {
            let attempt = sendSome(to: socket.descriptor.rawValue)
            switch attempt.result {
            case .sent(let bytes):
                advance(by: bytes)
                // After a partial send, the next call would only return EAGAIN.
                if bytes < attempt.offered { return .blocked }
            case .failed(EAGAIN):
                return .blocked
            case .failed(let code):
                throw systemError("sendmsg", code)
            }
        }
        return .everything
    }

    /// Drops everything, as when the connection is lost.
    package mutating func removeAll() {
        count = 0
        reset()
    }

    /// Frees the memory that is only kept for the next message.
    package mutating func freeSpareMemory() { spare = [] }

    private var tailTakesMore: Bool {
        head < chunks.count && chunks[chunks.count - 1].count < Self.gatherBytesMax
    }

    private enum SendResult {
        case sent(Int)
        case failed(Int32)
    }

    private func sendSome(to socket: Int32) -> (offered: Int, result: SendResult) {
        withUnsafeTemporaryAllocation(of: iovec.self, capacity: Self.vectorsMax) { vectors in
            send(chunk: head, vectors: vectors, filled: 0, offered: 0, to: socket)
        }
    }

    /// Fills one vector per chunk, then sends them all. It recurses because a pointer into an array
    /// is valid only inside its own closure, and all must be valid at once.
    private func send(
        chunk index: Int, vectors: UnsafeMutableBufferPointer<iovec>, filled: Int, offered: Int,
        to socket: Int32
    ) -> (offered: Int, result: SendResult) {
        // The recursion ends, and sends, once there is no chunk or no vector left.
        if index >= chunks.count || filled >= vectors.count {
            var message = msghdr()
            message.msg_iov = vectors.baseAddress
            message.msg_iovlen = filled
            let sent = uninterrupted { sendmsg(socket, &message, Int32(MSG_NOSIGNAL)) }
            return (offered, sent >= 0 ? .sent(sent) : .failed(errno))
        }
        return chunks[index].withUnsafeBytes { bytes in
            let rest = UnsafeRawBufferPointer(
                rebasing: bytes[(index == head ? headSent : 0)...])
            vectors[filled] = iovec(
                iov_base: UnsafeMutableRawPointer(mutating: rest.baseAddress), iov_len: rest.count)
            return send(
                chunk: index + 1, vectors: vectors, filled: filled + 1,
                offered: offered + rest.count, to: socket)
        }
    }

    private mutating func advance(by sent: Int) {
        count -= sent
        guard count > 0 else { return reset() }
        var left = sent
        while left >= chunks[head].count - headSent {
            left -= chunks[head].count - headSent
            chunks[head] = []
            head += 1
            headSent = 0
        }
        headSent += left
        // Sent chunks are removed once they are half of the queue, because removal shifts the rest.
        if head >= Self.vectorsMax, head * 2 >= chunks.count {
            chunks.removeFirst(head)
            head = 0
        }
    }

    private mutating func reset() {
        if chunks.capacity > Self.vectorsMax { chunks = [] }
        // There is usually just one chunk, and `removeAll` would cost ten times as much.
        while let chunk = chunks.popLast() {
            if chunk.capacity <= Self.gatherBytesMax { spare = chunk }
        }
        head = 0
        headSent = 0
    }
}
