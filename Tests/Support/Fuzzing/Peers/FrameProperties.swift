import HTTPProtocol
import NodeRuntime
import Primitives
import Raft
import Wire

/// The bytes of an authenticated peer: frames with correct codes around any body, and bytes that
/// are not frames.
enum FrameProperties {
    static let key = SipHash.Key([UInt8](0..<16))

    static func check(_ input: [UInt8]) throws(BrokenProperty) -> Verdict {
        let stream = stream(input)
        let (whole, error) = frames([stream])
        for pieces in [stream.pieces, stream.count > 4_096 ? [] : stream.singleBytes]
        where !pieces.isEmpty {
            let (cut, cutError) = frames(pieces)
            try require(cut == whole && cutError == error, "how bytes are cut changes no frame")
        }
        var verdict = Verdict.refused
        var offset = 0
        for frame in whole {
            let bytes = FrameBytes.first(in: stream[offset...])
            offset += bytes.count
            guard case .complete(let content) = frame.content else { continue }
            try check(content, sentAt: frame.sentAt, FrameBytes.withoutCode(bytes))
            verdict = .accepted
        }
        return verdict
    }

    /// The input is a list of: a kind, a clock, a length, and the body's bytes. The kind's two
    /// highest bits choose a frame, a frame padded to a full chunk, or raw bytes.
    private static func stream(_ input: [UInt8]) -> [UInt8] {
        var choices = Choices(input)
        var stream: [UInt8] = []
        var number: UInt64 = 0
        while !choices.isEmpty {
            let kind = choices.byte()
            let clock = choices.byte()
            var body = choices.bytes(atMost: choices.number16())
            switch kind >> 6 {
            case 3:
                stream += body
            case let form:
                if form == 2 {
                    let missing = FrameBytes.fullChunkBytes - body.count
                    body += repeatElement(0x2E, count: max(0, missing))
                }
                stream += FrameBytes.authenticated(
                    kind: kind & 0x3F, clock: clock, body, number: number)
                number += 1
            }
        }
        return stream
    }

    private static func frames(_ pieces: [[UInt8]]) -> ([ReceivedFrame], FrameError?) {
        var reader = FrameReader(key: key)
        var frames: [ReceivedFrame] = []
        for piece in pieces {
            reader.feed(piece)
            do throws(FrameError) {
                while let frame = try reader.next() { frames.append(frame) }
            } catch {
                return (frames, error)
            }
        }
        return (frames, nil)
    }

    private static func check(
        _ content: PeerFrame, sentAt: WallTime, _ bytes: [UInt8]
    ) throws(BrokenProperty) {
        var again: [UInt8] = []
        switch content {
        case .raft(let message):
            try require(message.isBounded, "terms and indexes leave room for arithmetic")
            FrameEncoder.encode(message, sentAt: sentAt, into: &again)
            try require(again == bytes, "a message has one encoding")
        case .gossip(let gossip):
            FrameEncoder.encode(gossip, sentAt: sentAt, into: &again)
            try require(again == bytes, "gossip has one encoding")
        case .health(let report):
            try require(report.incidents.count <= HealthReport.incidentsMax, "a report is bounded")
        case .snapshotRequest(let part):
            FrameEncoder.encode(part, sentAt: sentAt, into: &again)
            try require(again == bytes, "a request for a snapshot has one encoding")
        case .snapshotPiece(let piece):
            FrameEncoder.encode(piece, sentAt: sentAt, into: &again)
            try require(again == bytes, "a piece of a snapshot has one encoding")
        case .forwardRequest(let request):
            try checkSending(content, sentAt) { (sender, bytes) throws(ForwardSendError) in
                try sender.send(request, sentAt: sentAt, into: &bytes)
            }
            try ForwardProperties.check(request)
        case .forwardResponse(let response):
            try checkSending(content, sentAt) { (sender, bytes) throws(ForwardSendError) in
                try sender.send(response, sentAt: sentAt, into: &bytes)
            }
            try ForwardProperties.check(response)
        }
    }

    /// A message that was assembled from chunks arrives unchanged when it is sent again.
    private static func checkSending(
        _ content: PeerFrame, _ sentAt: WallTime,
        send: (inout ForwardSender, inout [UInt8]) throws(ForwardSendError) -> Void
    ) throws(BrokenProperty) {
        var sender = ForwardSender()
        var bytes: [UInt8] = []
        do { try send(&sender, &bytes) } catch {
            throw BrokenProperty("what arrived can be sent: \(error)")
        }
        while !sender.isIdle { sender.sendNextChunk(sentAt: sentAt, into: &bytes) }
        var codes = FrameCodes(key: key)
        codes.writeCode(into: &bytes)
        let (frames, error) = frames([bytes])
        try require(error == nil && frames.last?.content == .complete(content), "it arrives")
        try require(
            frames.dropLast().allSatisfy { $0.content == .partial }, "and nothing but it does")
    }
}

extension Message {
    /// Whether every term and index fits 63 bits, as the encoding promises.
    fileprivate var isBounded: Bool {
        func fits(_ term: Term) -> Bool { Term(encoded: term.rawValue) != nil }
        func fits(_ index: LogIndex?) -> Bool {
            index.map { LogIndex(encoded: $0.rawValue) != nil } ?? true
        }
        func fits(_ position: LogPosition) -> Bool { fits(position.term) && fits(position.index) }
        switch self {
        case .voteRequest(let request): return fits(request.term) && fits(request.last)
        case .voteResponse(let response): return fits(response.term)
        case .appendRequest(let request):
            return fits(request.term) && fits(request.previous) && fits(request.commit)
                && request.entries.allSatisfy { fits($0.position) }
        case .appendResponse(let response):
            switch response.result {
            case .accepted(let match): return fits(response.term) && fits(match)
            case .rejected(let previous, let hint):
                return fits(response.term) && fits(previous) && fits(hint)
            }
        case .heartbeat(let heartbeat): return fits(heartbeat.term) && fits(heartbeat.commit)
        case .heartbeatResponse(let response): return fits(response.term)
        case .readRequest(let request): return fits(request.term)
        case .readResponse(let response): return fits(response.term) && fits(response.index)
        case .timeoutNow(let request): return fits(request.term)
        case .snapshotOffer(let offer): return fits(offer.term) && fits(offer.base)
        }
    }
}

/// Builds frames byte by byte from the format's description, without the codec under test.
enum FrameBytes {
    /// The body of a forward's chunk that is not the last one.
    static let fullChunkBytes = 13 + 64 * 1_024

    /// A frame of any kind around any body. The low bits of `clock` choose the sender's clock as a
    /// power of two. From 192 on, the code is that of the next frame.
    /// - Parameter number: how many frames came before it on its connection.
    static func authenticated(
        kind: UInt8, clock: UInt8, _ body: [UInt8], number: UInt64
    ) -> [UInt8] {
        var writer = ByteWriter(capacity: 32 + body.count)
        writer.u16(0x6648)
        writer.u8(5)
        writer.u8(kind)
        writer.u32(UInt32(body.count))
        writer.i64(Int64(bitPattern: 1 << UInt64(clock & 63)))
        var hash = SipHash(key: FrameProperties.key)
        hash.update(clock >= 192 ? number + 1 : number)
        let code = (writer.bytes + body).withUnsafeBytes { [hash] in hash.finish($0) }
        writer.u128(code)
        writer.raw(body)
        return writer.bytes
    }

    /// The frame with zeros for its code, as the encoder leaves it.
    static func withoutCode(_ frame: [UInt8]) -> [UInt8] {
        var frame = frame
        frame.replaceSubrange(16..<32, with: repeatElement(0, count: 16))
        return frame
    }

    /// The first frame in the bytes, according to its own length field.
    static func first(in bytes: ArraySlice<UInt8>) -> [UInt8] {
        var length = ByteReader(Array(bytes.dropFirst(4).prefix(4)))
        let bodyBytes = (try? length.u32()).map { Int($0) } ?? 0
        return Array(bytes.prefix(32 + bodyBytes))
    }
}

/// How a node handles a request or an answer that another node forwarded.
enum ForwardProperties {
    /// No part of a request can be mistaken for another part.
    static func check(_ request: ForwardRequest) throws(BrokenProperty) {
        guard let (head, body) = request.parsed() else { return }
        try require("\(head.method.name)" == request.method, "a forward has the request's method")
        try require(
            head.pathAndQuery.elementsEqual(request.target.utf8), "and its target")
        try require(
            head.fields.all.count == request.headers.count + 1, "a header is one header")
        try require(body == request.body, "a forward's body is the request's")
    }

    /// A client can read the response.
    static func check(_ response: ForwardResponse) throws(BrokenProperty) {
        guard let answer = response.response else { return }
        var bytes: [UInt8] = []
        ResponseWriter(method: .get, version: .http11, persistence: .keepAlive)
            .append(answer, date: HTTPDate(.zero), to: &bytes)
        var parser = ResponseParser(limits: .wide)
        parser.feed(bytes)
        guard case .head(let head) = parser.next(answering: .get) else {
            // The forwarding node is not at fault if there are more headers than a client accepts.
            try require(response.headers.count > 100, "an answer that is passed on can be read")
            return
        }
        try require(head.statusCode == response.status, "its status is the same")
        var body: [UInt8] = []
        var event = parser.next(answering: .get)
        while case .bodyPart(let part) = event {
            body += part
            event = parser.next(answering: .get)
        }
        guard event != .refused(.bodyTooLarge) else { return }
        try require(event == .end && body == response.body, "its body is the same")
        try require(parser.isIdle, "and nothing is left")
    }
}
