import Primitives
import Raft
import SystemIO
import Wire

/// The frames that wait to be sent to one peer. There are three kinds:
///
/// - *Urgent* frames, such as votes and heartbeats, are small, and go straight to the output.
/// - *Bulk*, mostly appends and short forwarded requests, waits until there is little in the
///   output.
/// - Long forwarded requests and responses are cut into chunks, which are sent in between.
///
/// So a heartbeat never waits for more than a frame or two of bulk.
struct SendQueue {
    /// Bulk is moved to the output while less than this waits there.
    private static let outputBytesUsual = FrameHeader.bodyBytesMax
    /// Smaller frames are joined in one array.
    private static let gatherBytesMax = 4_096
    /// How often one flush refills the output, so that a long queue can't delay the loop's other
    /// work.
    private static let refillsMax = 4

    /// Writes each frame's authentication code, which depends on its position in the connection.
    private var codes: FrameCodes
    private let bulkBytesMax: Int
    private var output: OutputBuffer
    /// Encoded frames, in order. Each array has one large frame or several small ones. The arrays
    /// before `bulkHead` have gone to the output.
    private var bulk: [[UInt8]] = []
    private var bulkHead = 0
    private var bulkBytes = 0
    private var forwards = ForwardSender()
    /// Bytes of bulk that have gone to the output since the last chunk of a long forward.
    private var bulkSinceChunk = 0
    /// Bytes that were sent so far.
    private(set) var bytesSent = 0

    init(key: SipHash.Key, limits: PeerLimits) {
        codes = FrameCodes(key: key)
        bulkBytesMax = limits.bulkBytesMax
        // `refill` adds bulk only below `outputBytesUsual`. The last array that it adds may have
        // small frames and one of the largest size, which is `outputBytesUsual` again. The rest of
        // this limit is for urgent frames.
        output = OutputBuffer(
            byteLimit: 2 * Self.outputBytesUsual + Self.gatherBytesMax + limits.urgentBytesMax)
    }

    var isEmpty: Bool { output.isEmpty && bulkBytes == 0 && forwards.isIdle }

    /// Encodes a frame and queues it behind others of its kind.
    mutating func append(_ frame: PeerFrame, sentAt: WallTime) -> SendOutcome {
        switch frame {
        case .raft(.appendRequest(let request)):
            // Appends keep their order. That includes empty ones, because a follower rejects an
            // append that arrives before the entries that it follows. Raft allows all other
            // messages to overtake appends.
            return appendBulk(frameBytes: request.frameBytes) { _, buffer in
                FrameEncoder.encode(.appendRequest(request), sentAt: sentAt, into: &buffer)
            }
        case .raft(let message):
            return appendUrgent { FrameEncoder.encode(message, sentAt: sentAt, into: &$0) }
        case .gossip(let gossip):
            return appendUrgent { FrameEncoder.encode(gossip, sentAt: sentAt, into: &$0) }
        case .health(let report):
            return appendBulk { _, buffer in
                FrameEncoder.encode(report, sentAt: sentAt, into: &buffer)
            }
        case .snapshotRequest(let part):
            return appendUrgent { FrameEncoder.encode(part, sentAt: sentAt, into: &$0) }
        case .snapshotPiece(let piece):
            return appendBulk(frameBytes: SnapshotPiece.bytesMax) { _, buffer in
                FrameEncoder.encode(piece, sentAt: sentAt, into: &buffer)
            }
        case .forwardRequest(let request):
            return appendBulk { (forwards, buffer) throws(ForwardSendError) in
                try forwards.send(request, sentAt: sentAt, into: &buffer)
            }
        case .forwardResponse(let response):
            return appendBulk { (forwards, buffer) throws(ForwardSendError) in
                try forwards.send(response, sentAt: sentAt, into: &buffer)
            }
        }
    }

    private mutating func appendUrgent(_ write: (inout [UInt8]) -> Void) -> SendOutcome {
        // Copied and written back, because a closure can't change two properties of a struct at
        // once.
        var codes = codes
        defer { self.codes = codes }
        let isTaken = output.offer { buffer in
            let start = buffer.count
            write(&buffer)
            codes.writeCode(into: &buffer, from: start)
        }
        return isTaken ? .queued : .dropped(.queueFull)
    }

    /// - Parameter frameBytes: the frame's approximate size, if it may be large.
    private mutating func appendBulk(
        frameBytes: Int = 0,
        _ write: (inout ForwardSender, inout [UInt8]) throws(ForwardSendError) -> Void
    ) -> SendOutcome {
        guard bulkBytes < bulkBytesMax else { return .dropped(.queueFull) }
        let isLarge = frameBytes >= Self.gatherBytesMax
        // Small frames share the last array. Begin a new one for a large frame, if no array is
        // waiting, or if the last one is full.
        if isLarge || bulkHead == bulk.count || bulk[bulk.count - 1].count >= Self.gatherBytesMax {
            bulk.append([])
            // Reserved at once, or the array would grow by doubling.
            if isLarge { bulk[bulk.count - 1].reserveCapacity(frameBytes) }
        }
        let last = bulk.count - 1
        bulkBytes -= bulk[last].count
        defer { bulkBytes += bulk[last].count }
        do {
            try write(&forwards, &bulk[last])
            return .queued
        } catch {
            switch error {
            case .tooLong: return .dropped(.tooLong)
            case .busy: return .dropped(.queueFull)
            }
        }
    }

    /// Sends until nothing is left (`.everything`), or until the socket is full or the queue has
    /// had its share of the iteration (`.blocked`). Throws when the connection is broken.
    mutating func flush(
        to socket: borrowing StreamSocket, at time: WallTime
    ) throws(SystemError) -> Flushed {
        for _ in 0..<Self.refillsMax {
            refill(at: time)
            let before = output.count
            let flushed = try output.flush(to: socket)
            bytesSent += before - output.count
            if flushed == .blocked { return .blocked }
            if isEmpty { return .everything }
        }
        return .blocked
    }

    /// Moves frames to the output: a chunk of a long forward after each `outputBytesUsual` of bulk,
    /// so that neither starves the other.
    private mutating func refill(at time: WallTime) {
        while output.count < Self.outputBytesUsual {
            let bulkIsDue = bulkSinceChunk < Self.outputBytesUsual || forwards.isIdle
            if bulkIsDue, bulkHead < bulk.count {
                var frames = bulk[bulkHead]
                bulk[bulkHead] = []
                bulkHead += 1
                bulkBytes -= frames.count
                bulkSinceChunk += frames.count
                moveToOutput(&frames)
            } else if !forwards.isIdle {
                var chunk: [UInt8] = []
                forwards.sendNextChunk(sentAt: time, into: &chunk)
                bulkSinceChunk = 0
                moveToOutput(&chunk)
            } else {
                break
            }
        }
        // Moved frames are removed only once they are half of the queue, because each removal
        // shifts the others.
        if bulkHead * 2 >= bulk.count {
            bulk.removeFirst(bulkHead)
            bulkHead = 0
        }
    }

    /// Adds the frames' codes, and moves them to the output. A code depends on the frame's
    /// position, so it can only be written here, where no other frame can overtake it any more.
    private mutating func moveToOutput(_ frames: inout [UInt8]) {
        codes.writeCode(into: &frames)
        let isTaken = output.offer(frames)
        invariant(isTaken, "an output of \(output.count) bytes took no bulk")
    }
}

extension AppendRequest {
    /// The approximate size of its frame.
    fileprivate var frameBytes: Int {
        entries.reduce(64) { $0 + $1.data.count + Message.entryOverheadBytes }
    }
}
