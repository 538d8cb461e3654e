import HTTPProtocol
import Primitives
import SystemIO

/// The requests and responses of one connection, in order (pipelining, RFC 9112 §9.3.2): a parser,
/// the responses that are due, and the bytes that wait to be sent. A value without a socket or a
/// clock.
///
/// Some questions are `mutating` though they change nothing: otherwise Swift copies the whole value
/// out of the connection's property to ask them.
struct Pipeline {
    /// What there is of the response to a request.
    enum PendingResponse {
        /// The service has yet to respond. → ready, streamed, live
        case awaited(ResponseWriter)
        /// It is whole, but an earlier one is not.
        case ready(EncodedResponse, ConnectionPersistence)
        /// Its body comes from another thread. Once it is the first it is sent piece by piece.
        case streamed(StreamedResponse)
        /// Its body goes on as things happen. → ready
        case live(LiveResponse)
    }

    /// A response in wire form. A large body is not copied behind its head: the same one may be
    /// sent to many clients.
    struct EncodedResponse {
        var head: [UInt8]
        var body: [UInt8]
    }

    enum Phase {
        /// Requests are read and answered. → ending, lingering, closed
        case open
        /// No more requests are read; those that were read are answered. → lingering, closed
        case ending
        /// Everything is sent and our side is shut. What the client still sends is dropped until it
        /// closes: closing first would reset the connection, and the last response could be lost
        /// (RFC 9112 §9.6). → closed
        case lingering
        /// The server has let go of the connection.
        case closed
    }

    /// What the connection waits for. Its deadline is for that.
    enum Wait {
        /// The first byte of a request, for `idleTimeout`.
        case forRequest
        /// The last byte of a request, for `requestTimeout`; bytes that trickle in don't extend it.
        case forRestOfRequest
        /// The service, which has timeouts of its own.
        case forAnswer
        /// The client to read some of its responses, for `readerTimeout`.
        case forReader
        /// The client to close, for `lingerTimeout`.
        case forClose
    }

    /// Larger bodies are sent without a copy.
    private static let copiedBodyBytesMax = 16 * 1_024

    var parser: RequestParser
    var output: OutputBuffer
    var phase = Phase.open
    /// Whether the request whose head was read last has an unsafe method, or a large response. It
    /// is worked on alone: after the responses before it, and before the requests behind it (RFC
    /// 9112 §9.3.2).
    var isExclusive = false
    /// Whether requests had been received, but not read, when the server began to drain: they are
    /// still answered.
    var drainsReceived = false
    var responses: Ring<PendingResponse>
    /// The number of the request that the first of `responses` answers.
    private var firstNumber: UInt64 = 0

    init(limits: HTTPServerLimits) {
        parser = RequestParser(limits: limits.http)
        output = OutputBuffer(byteLimit: limits.outputBytesMax)
        responses = Ring(capacity: limits.pipelinedMax)
    }

    /// Whether another request may be read now.
    var takesRequests: Bool {
        switch phase {
        case .open: !responses.isFull && !output.isFull && !(isExclusive && !responses.isEmpty)
        case .ending, .lingering, .closed: false
        }
    }

    /// Whether received requests wait until an exclusive one is answered.
    var holdsBack: Bool {
        mutating get { isExclusive && !responses.isEmpty && !parser.isIdle }
    }

    /// The bytes of requests that have not been read to their end, and of unsent responses.
    var heldBytes: (input: Int, output: Int) {
        mutating get {
            phase == .closed ? (0, 0) : (parser.isIdle ? 0 : parser.heldBytes, output.count)
        }
    }

    /// Whether every request is answered, and every response sent.
    var isDrained: Bool { responses.isEmpty && output.isEmpty }

    /// Whether the client has got everything that it will get.
    var isFinished: Bool {
        mutating get { phase == .ending && isDrained }
    }

    /// What the connection waits for now.
    var wait: Wait {
        mutating get {
            switch phase {
            case .open, .ending:
                if !output.isEmpty { return .forReader }
                if !responses.isEmpty { return .forAnswer }
                return parser.isIdle ? .forRequest : .forRestOfRequest
            case .lingering, .closed:
                return .forClose
            }
        }
    }

    /// What the loop should report of the socket.
    var interest: Interest {
        mutating get {
            // Not `[]`: that calls an unspecialised initialiser of another target.
            var interest = Interest(rawValue: 0)
            switch phase {
            // While nothing is received there is nothing to hold back, and no system call is
            // needed.
            case .open: if takesRequests || parser.isIdle { interest.insert(.read) }
            // Whoever follows something shows by the end of his stream that he has left.
            case .ending: if isLive { interest.insert(.read) }
            case .closed: break
            case .lingering: interest.insert(.read)
            }
            if !output.isEmpty { interest.insert(.write) }
            return interest
        }
    }

    /// Whether the parser has bytes of a request that may be read now.
    var canReadRequest: Bool {
        mutating get { takesRequests && !parser.isIdle }
    }

    /// Sends until nothing is left or the socket is full.
    /// - Returns: how many bytes were sent.
    mutating func flush(to socket: borrowing StreamSocket) throws(SystemError) -> Int {
        let before = output.count
        _ = try output.flush(to: socket)
        return before - output.count
    }

    /// Reserves the place of a request's response. After one that closes the connection no other
    /// request is read.
    /// - Returns: the request's number on this connection.
    mutating func reserveResponse(_ writer: ResponseWriter) -> UInt64 {
        if writer.persistence == .close { phase = .ending }
        append(.awaited(writer))
        return firstNumber + UInt64(responses.count) - 1
    }

    /// Sends `100 Continue`, after the responses to earlier requests.
    mutating func sendContinue() {
        guard !responses.isEmpty else {
            return output.append { ResponseWriter.appendContinue(to: &$0) }
        }
        var interim: [UInt8] = []
        ResponseWriter.appendContinue(to: &interim)
        append(.ready(EncodedResponse(head: interim, body: []), .keepAlive))
    }

    private mutating func append(_ response: PendingResponse) {
        let isTaken = responses.offer(response)
        invariant(isTaken, "INV-50: a request was read beyond the pipeline's limit")
    }

    /// Has the last response that is due close the connection.
    mutating func closeAfterLastResponse() {
        phase = .ending
        guard case .awaited(var writer)? = responses.last else { return }
        writer.persistence = .close
        responses[responses.count - 1] = .awaited(writer)
    }

    /// Responds to the request of that number. Responses that are now first in order go to the
    /// output.
    mutating func respond(to number: UInt64, with response: HTTPResponse, date: HTTPDate) {
        let (index, writer) = awaited(number)
        let body = writer.body(of: response)
        let isShared = body.count > Self.copiedBodyBytesMax
        guard index > 0 else {
            // The output's limit is for reading requests: a response is never dropped.
            if isShared {
                output.append { writer.appendHead(of: response, date: date, to: &$0) }
                output.append(body)
            } else {
                output.append { writer.append(response, date: date, to: &$0) }
            }
            removeFirst(writer.persistence)
            return sendReady()
        }
        var encoded = EncodedResponse(head: [], body: [])
        if isShared {
            writer.appendHead(of: response, date: date, to: &encoded.head)
            encoded.body = body
        } else {
            writer.append(response, date: date, to: &encoded.head)
        }
        responses[index] = .ready(encoded, writer.persistence)
    }

    /// For a request that has no response yet: the index in `responses`, and what writes the
    /// response.
    func awaited(_ number: UInt64) -> (index: Int, writer: ResponseWriter) {
        invariant(
            number >= firstNumber && number < firstNumber + UInt64(responses.count),
            "INV-51: answer \(number) of \(firstNumber)+\(responses.count)")
        let index = Int(number - firstNumber)
        guard case .awaited(let writer) = responses[index] else {
            invariantFailure("INV-51: request \(number) is answered twice")
        }
        return (index, writer)
    }

    /// Where a request's response is in `responses`; nil when it is sent.
    func index(of number: UInt64) -> Int? {
        number < firstNumber ? nil : Int(number - firstNumber)
    }

    /// Moves the first responses to the output, up to one that is not ready.
    mutating func sendReady() {
        while case .ready(let response, let persistence)? = responses.first {
            output.append(response.head)
            output.append(response.body)
            removeFirst(persistence)
        }
        switch responses.first {
        case .streamed(var response)?:
            output.append(response.head)
            response.head = []
            responses[0] = .streamed(response)
        case .live(var response)?:
            output.append(response.waiting)
            response.waiting = []
            responses[0] = .live(response)
        case .awaited?, .ready?, nil: break
        }
    }

    /// The first response is in the output as a whole.
    mutating func removeFirst(_ persistence: ConnectionPersistence) {
        _ = responses.popFirst()
        firstNumber += 1
        if persistence == .close { phase = .ending }
    }
}
