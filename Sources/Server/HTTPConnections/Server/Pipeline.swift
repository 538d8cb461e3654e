import HTTPProtocol
import Primitives
import SystemIO

/// The requests and responses of one connection, in order (pipelining, RFC 9112 §9.3.2): a parser,
/// the responses that are due, and the bytes that wait to be sent. A value without a socket or a
/// clock.
///
/// Some queries are `mutating` although they change nothing. Otherwise, Swift would copy the whole
/// value out of the connection's property to call them.
struct Pipeline {
    /// The state of a request's response. In the comments, an arrow names the states that can
    /// follow.
    enum PendingResponse {
        /// The service has yet to respond. → ready, streamed, live
        case awaited(ResponseWriter)
        /// It is complete, but an earlier response isn't.
        case ready(EncodedResponse, ConnectionPersistence)
        /// Its body comes from another thread, and is sent in pieces once it is first in line.
        case streamed(StreamedResponse)
        /// The service keeps appending to its body. → ready
        case live(LiveResponse)
    }

    /// A response in wire form. A large body isn't copied after its head, because many clients may
    /// share it.
    struct EncodedResponse {
        var head: [UInt8]
        var body: [UInt8]
    }

    enum Phase {
        /// Requests are read and answered. → ending, lingering, closed
        case open
        /// No more requests are read, but those already read are answered. → lingering, closed
        case ending
        /// Everything is sent, and our side is shut down. Further input is dropped until the client
        /// closes, because closing first would reset the connection and could lose the last
        /// response (RFC 9112 §9.6). → closed
        case lingering
        /// The server has released the connection.
        case closed
    }

    /// The event that the connection is waiting for, which determines its deadline.
    enum Wait {
        /// The first byte of a request, for `idleTimeout`.
        case forRequest
        /// The last byte of a request, for `requestTimeout`. Bytes that trickle in don't extend it.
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
    /// Whether the latest request has an unsafe method or a large response. Such a request is
    /// processed alone, after earlier responses and before later requests (RFC 9112 §9.3.2).
    var isExclusive = false
    /// Whether requests had been received but not read when the server began to drain. They are
    /// still answered.
    var hadUnreadRequestsAtDrain = false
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
    var isBlockedByExclusive: Bool {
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

    /// Whether the client has been sent everything that it will get.
    var isFinished: Bool {
        mutating get { phase == .ending && isDrained }
    }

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

    /// The socket events that the loop should report.
    var interest: Interest {
        mutating get {
            // Avoids `[]`, which calls an unspecialised initialiser in another target.
            var interest = Interest(rawValue: 0)
            switch phase {
            // Keep watching for input while none is buffered, even if no request may be read now.
            // Changing the interest would cost a system call.
            case .open: if takesRequests || parser.isIdle { interest.insert(.read) }
            // A live response never ends by itself, so watch for the client to close its side.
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

    /// Reserves the slot for a request's response. If that response closes the connection, no
    /// further request is read.
    /// - Returns: the request's number on this connection.
    mutating func reserveResponse(_ writer: ResponseWriter) -> UInt64 {
        if writer.persistence == .close { phase = .ending }
        append(.awaited(writer))
        return firstNumber + UInt64(responses.count) - 1
    }

    /// Sends `100 Continue`, after the responses to earlier requests.
    mutating func sendContinue() {
        if responses.isEmpty {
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

    /// Makes the last pending response close the connection.
    mutating func closeAfterLastResponse() {
        phase = .ending
        guard case .awaited(var writer)? = responses.last else { return }
        writer.persistence = .close
        responses[responses.count - 1] = .awaited(writer)
    }

    /// Responds to request `number`, and moves the responses that are now first in line to the
    /// output.
    mutating func respond(to number: UInt64, with response: HTTPResponse, date: HTTPDate) {
        let (index, writer) = awaited(number)
        let body = writer.body(of: response)
        let isLargeBody = body.count > Self.copiedBodyBytesMax
        // The response that is first in line goes straight to the output. Others wait, encoded.
        if index == 0 {
            // The output limit only pauses the reading of requests. A response is never dropped.
            if isLargeBody {
                output.append { writer.appendHead(of: response, date: date, to: &$0) }
                output.append(body)
            } else {
                output.append { writer.append(response, date: date, to: &$0) }
            }
            removeFirst(writer.persistence)
            return sendReady()
        }
        var encoded = EncodedResponse(head: [], body: [])
        if isLargeBody {
            writer.appendHead(of: response, date: date, to: &encoded.head)
            encoded.body = body
        } else {
            writer.append(response, date: date, to: &encoded.head)
        }
        responses[index] = .ready(encoded, writer.persistence)
    }

    /// The index in `responses` and the writer of a request that has no response yet.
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

    /// The index of a request's response in `responses`, or nil if it has been sent.
    func index(of number: UInt64) -> Int? {
        number < firstNumber ? nil : Int(number - firstNumber)
    }

    /// Moves responses to the output, stopping at the first one that isn't ready.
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

    /// Removes the first response, once all of it is in the output.
    mutating func removeFirst(_ persistence: ConnectionPersistence) {
        _ = responses.popFirst()
        firstNumber += 1
        if persistence == .close { phase = .ending }
    }
}

/// One client's connection: its socket, its requests and responses, and its deadline.
final class Connection {
    let id: ConnectionID
    let socket: StreamSocket
    var registration: Registration?
    /// The socket events that the loop reports.
    var interest = Interest.read
    // Exclusivity isn't checked for what each request changes, because these values can't call back
    // into the code that is changing them. This saves a check on each use.
    @exclusivity(unchecked) var pipeline: Pipeline
    @exclusivity(unchecked) var wait = Pipeline.Wait.forRequest
    /// Nil while it waits for the service.
    @exclusivity(unchecked) var deadline: MonotonicTime?

    /// The request with a live response (one that the service keeps appending to), and when that
    /// response ends.
    var live: (slot: ResponseSlot, until: MonotonicTime)?

    /// The head whose body is being read.
    var pendingHead: RequestHead?
    /// The response to that head, if the service has rejected it.
    var rejection: HTTPResponse?
    /// Its shares of the server's `inputBytes` and `outputBytes`.
    @exclusivity(unchecked) var inputBytes = 0
    @exclusivity(unchecked) var outputBytes = 0
    /// Whether the server's next `flush` visits it.
    @exclusivity(unchecked) var isDirty = false
    /// Whether received requests wait for the next iteration.
    @exclusivity(unchecked) var isPostponed = false
    /// Whether it has been used since the last sweep, and may therefore keep spare buffers.
    @exclusivity(unchecked) var wasUsed = false

    init(id: ConnectionID, socket: consuming StreamSocket, limits: HTTPServerLimits) {
        self.id = id
        self.socket = socket
        pipeline = Pipeline(limits: limits)
    }

    /// A busy connection reuses its buffers, but tens of thousands of idle ones must not keep them.
    func freeSpareMemory() {
        guard wasUsed else { return }
        wasUsed = false
        pipeline.parser.freeSpareMemory()
        pipeline.output.freeSpareMemory()
    }
}
