import HTTPProtocol
import Primitives
import SystemIO

/// Reads bytes, and turns them into requests for the service.
extension HTTPServer {
    func handle(_ readiness: Readiness, _ connection: Connection) {
        // Close a failed connection, unless it is lingering (the server has shut down its side, and
        // waits for the client's close). In any other phase, a hang-up is a reset, so no response
        // can be delivered.
        if readiness.intersects(.failed), connection.pipeline.phase != .lingering {
            return close(connection)
        }
        if readiness.intersects(.write) { markDirty(connection) }
        // Don't read if the connection's earlier requests still wait, or the time slice is used up.
        // The loop reports unread data again in the next iteration.
        guard !connection.isPostponed, !mustPause else { return }
        if readiness.intersects(.read) || readiness.intersects(.failed) { readSocket(connection) }
    }

    func readSocket(_ connection: Connection) {
        let received: Received
        do {
            received = try connection.socket.receiveBytes(into: &receiveBuffer)
        } catch {
            return close(connection)
        }
        switch (received, connection.pipeline.phase) {
        case (.wouldBlock, _), (.bytes, .ending), (.bytes, .lingering), (_, .closed):
            break
        case (.bytes(let count), .open):
            connection.pipeline.parser.feed(receiveBuffer.span.extracting(0..<count))
            readRequests(connection)
            if inputBytes > limits.inputBytesTotalMax { refuseInput(of: connection) }
        case (.closed, .open):
            // Requests that were sent before the end of the stream are still answered.
            if connection.pipeline.isDrained { return close(connection) }
            connection.pipeline.phase = .ending
            update(connection)
        case (.closed, .ending), (.closed, .lingering):
            close(connection)
        }
    }

    func countBytes(of connection: Connection) {
        let (input, output) = connection.pipeline.heldBytes
        inputBytes += input - connection.inputBytes
        outputBytes += output - connection.outputBytes
        (connection.inputBytes, connection.outputBytes) = (input, output)
    }

    /// Refuses a connection's request because unfinished requests take too much memory in total. An
    /// ordinary, small request is served even at the limit.
    private func refuseInput(of connection: Connection) {
        guard connection.inputBytes > 2_048 else { return }
        // If the connection isn't just waiting for the rest of a request, close it without a
        // refusal.
        guard connection.wait == .forRestOfRequest else { return close(connection) }
        respondAndClose(
            service.errorResponse(to: .noSpace, head: connection.pendingHead), connection)
        connection.pipeline.parser = RequestParser(limits: limits.http)
        update(connection)
    }

    /// Reads as many of the received requests as may be processed now.
    func readRequests(_ connection: Connection) {
        var begun = 0
        while connection.pipeline.canReadRequest {
            if begun == Self.requestsAtOnceMax || mustPause {
                postpone(connection)
                break
            }
            switch connection.pipeline.parser.next() {
            case .needsMoreBytes:
                return update(connection)
            case .head(let head):
                validateHead(head, connection)
            case .continueExpected:
                expectContinue(connection)
            case .body(let body):
                begun += 1
                finish(body, connection)
            case .refused(let error):
                respond(to: error, connection)
            }
        }
        update(connection)
    }

    private func validateHead(_ head: RequestHead, _ connection: Connection) {
        connection.pendingHead = head
        connection.pipeline.isExclusive = !head.method.isSafe
        switch service.validateHead(head, on: connection.id) {
        case .accept(let bodyBytesMax, let isExclusive):
            connection.pipeline.parser.bodyBytesMax = bodyBytesMax
            if isExclusive { connection.pipeline.isExclusive = true }
        case .reject(let response):
            connection.rejection = response
        }
    }

    /// Doesn't ask for a rejected request's body. Sends the response and closes instead.
    private func expectContinue(_ connection: Connection) {
        if let rejection = connection.rejection {
            respondAndClose(rejection, connection)
        } else {
            connection.pipeline.sendContinue()
            markDirty(connection)
        }
    }

    /// Handles a complete request.
    private func finish(_ body: [UInt8], _ connection: Connection) {
        guard let head = connection.pendingHead.take() else {
            invariantFailure("INV-52: a body without a head")
        }
        // A draining server closes the connection after this response, unless more requests had
        // arrived before it began to drain.
        let moreIsDue =
            connection.pipeline.hadUnreadRequestsAtDrain && !connection.pipeline.parser.isIdle
        let persistence: ConnectionPersistence =
            switch state {
            case .serving: head.persistence
            // Later requests that have already been received are still answered.
            case .withoutKeepAlive: connection.pipeline.parser.isIdle ? .close : head.persistence
            case .draining: moreIsDue ? head.persistence : .close
            }
        let number = connection.pipeline.reserveResponse(
            ResponseWriter(
                method: head.method, version: head.version, persistence: persistence))
        let slot = ResponseSlot(connection: connection.id, number: number)
        if let rejection = connection.rejection.take() {
            respond(at: slot, with: rejection)
        } else {
            service.respond(to: IncomingRequest(head: head, body: body), at: slot)
        }
    }

    private func respond(to error: HTTPParseError, _ connection: Connection) {
        // A rejected request's body is not read, so it doesn't matter that it is too large.
        if error == .bodyTooLarge, let rejection = connection.rejection {
            respondAndClose(rejection, connection)
        } else {
            respondAndClose(
                service.errorResponse(to: .malformed(error), head: connection.pendingHead),
                connection)
        }
    }

    /// Sends a connection's last response, after the responses to earlier requests.
    private func respondAndClose(_ response: HTTPResponse, _ connection: Connection) {
        let head = connection.pendingHead.take()
        connection.rejection = nil
        let writer = head.map {
            ResponseWriter(method: $0.method, version: $0.version, persistence: .close)
        }
        let number = connection.pipeline.reserveResponse(writer ?? .forUnreadRequest)
        connection.pipeline.respond(to: number, with: response, date: date)
        markDirty(connection)
    }

    /// Handles a connection whose deadline has passed.
    func expire(_ connection: Connection) {
        switch connection.wait {
        case .forRestOfRequest:
            respondAndClose(
                service.errorResponse(to: .tooSlow, head: connection.pendingHead), connection)
            update(connection)
        case .forRequest: closeUnlessReceiving(connection)
        case .forReader, .forClose: close(connection)
        case .forAnswer:
            invariantFailure("INV-55: a deadline for the service's answer")
        }
    }
}
