import Primitives
import Synchronization

/// Carries bytes, such as a body too large for memory, from a worker thread to an event loop. The
/// sender blocks while the pipe is full. Either end may give up, and the other is notified.
package final class BytePipe: Sendable {
    /// The result of reading from the pipe.
    package enum ReadResult: Hashable, Sendable {
        case bytes([UInt8])
        /// The loop is woken when there is more.
        case nothing
        /// Everything was received.
        case end
        /// The sender has failed, so the rest will never arrive.
        case failed
    }

    private struct Contents {
        var chunks: [[UInt8]] = []
        var bytes = 0
        var bytesTaken = 0
        /// The result that follows the last chunk.
        var ending = ReadResult.nothing
        var isAbandoned = false
    }

    private enum SendResult {
        case sent(wasEmpty: Bool)
        case full
        case abandoned
    }

    private let contents = Mutex(Contents())
    private let receiver: Wakeup
    private let sender: Wakeup
    private let bytesMax: Int

    /// - Parameters:
    ///   - bytesMax: the sender blocks once this many bytes are waiting.
    ///   - receiver: the wakeup of the loop that checks the pipe after each iteration.
    package init(bytesMax: Int, receiver: Wakeup) throws(SystemError) {
        invariant(bytesMax > 0, "a pipe of \(bytesMax) bytes takes nothing")
        self.bytesMax = bytesMax
        self.receiver = receiver
        sender = try Wakeup()
    }

    /// How much waits for the receiver, and how much it has taken.
    package var progress: (waiting: Int, taken: Int) {
        contents.withLock { ($0.bytes, $0.bytesTaken) }
    }

    /// Sender: waits for space, and adds a chunk. Returns false if the receiver has given up.
    package func send(_ chunk: [UInt8]) -> Bool {
        while true {
            let result = contents.withLock { contents -> SendResult in
                if contents.isAbandoned { return .abandoned }
                guard contents.bytes < bytesMax else { return .full }
                let wasEmpty = contents.chunks.isEmpty
                contents.chunks.append(chunk)
                contents.bytes += chunk.count
                return .sent(wasEmpty: wasEmpty)
            }
            switch result {
            case .sent(let wasEmpty):
                if wasEmpty { receiver.signal() }
                return true
            case .full: sender.wait(atMost: nil)
            case .abandoned: return false
            }
        }
    }

    /// Sender: ends the stream, and waits until it is received. False if the receiver has given up.
    package func finish() -> Bool {
        end(with: .end)
        while true {
            let (isEmpty, isAbandoned) = contents.withLock { ($0.chunks.isEmpty, $0.isAbandoned) }
            if isEmpty || isAbandoned { return !isAbandoned }
            sender.wait(atMost: nil)
        }
    }

    /// Sender: gives up without sending the rest.
    package func fail() { end(with: .failed) }

    private func end(with ending: ReadResult) {
        contents.withLock { $0.ending = ending }
        receiver.signal()
    }

    /// Receiver: takes the next chunk. After each wakeup, call this until nothing is left.
    package func next() -> ReadResult {
        let arrival = contents.withLock { contents -> ReadResult in
            guard !contents.chunks.isEmpty else { return contents.ending }
            let chunk = contents.chunks.removeFirst()
            contents.bytes -= chunk.count
            contents.bytesTaken += chunk.count
            return .bytes(chunk)
        }
        if case .bytes = arrival { sender.signal() }
        return arrival
    }

    /// Receiver: gives up, and drops the waiting bytes.
    package func abandon() {
        contents.withLock { contents in
            contents.isAbandoned = true
            contents.chunks = []
        }
        sender.signal()
    }
}
