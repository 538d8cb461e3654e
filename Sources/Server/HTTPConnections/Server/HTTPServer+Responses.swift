import HTTPProtocol
import Primitives
import SystemIO

/// Sends responses, and decides what a connection does next.
extension HTTPServer {
    /// The limit for one iteration. The kernel takes a few milliseconds to copy this much.
    private static var bytesPerIterationMax: Int { 8 << 20 }
    /// A system call costs as much time as copying this many bytes.
    private static var bytesPerCall: Int { 8 << 10 }

    /// Sends the responses that were queued since the last call. If they don't fit in one
    /// iteration, the rest follow in later iterations, so that the thread's other work comes first.
    package func flush() {
        if !streaming.isEmpty {
            streaming.removeAll { !$0.pipeline.isStreaming }
            for connection in streaming { markDirty(connection) }
        }
        var bytesLeft = Self.bytesPerIterationMax
        var index = 0
        // A connection that has sent may read more requests, whose responses add to the list.
        while index < dirty.count, bytesLeft > 0 {
            let connection = dirty[index]
            index += 1
            connection.isDirty = false
            guard connection.pipeline.phase != .closed else { continue }
            bytesLeft -= Self.bytesPerCall + send(connection)
        }
        if index >= dirty.count { return dirty.removeAll(keepingCapacity: true) }
        dirty.removeFirst(index)
        // Keeps the loop from blocking before its next iteration.
        loop.schedule(after: .zero) {}
    }

    /// Makes the next `flush` visit the connection.
    func markDirty(_ connection: Connection) {
        guard !connection.isDirty else { return }
        connection.isDirty = true
        dirty.append(connection)
    }

    /// Sends a connection's queued output, and returns the number of bytes sent.
    private func send(_ connection: Connection) -> Int {
        var sent = 0
        do {
            sent = try connection.pipeline.flush(to: connection.socket)
            // A client that is reading gets more time.
            if sent > 0, connection.wait == .forReader { begin(.forReader, connection) }
        } catch {
            close(connection)
            return sent
        }
        // Refill the output from a streamed body, such as a backup. These bytes are sent in the
        // next iteration, so that other connections go first.
        if connection.pipeline.receiveBody() == .failed {
            close(connection)
            return sent
        }
        // There may be space again for requests that were already received.
        readRequests(connection)
        return sent
    }

    /// Closes the connection after the requests that it has begun.
    func drain(_ connection: Connection) {
        guard connection.pipeline.phase == .open else { return }
        if !connection.pipeline.parser.isIdle {
            // Bytes of a request have arrived. `finish` closes the connection once that request is
            // read. If reading was paused, more complete requests may follow it, and the flag makes
            // `finish` wait for the last one.
            connection.pipeline.hadUnreadRequestsAtDrain =
                !connection.pipeline.takesRequests || connection.isPostponed
        } else if connection.pipeline.isDrained {
            close(connection)
        } else {
            connection.pipeline.closeAfterLastResponse()
            markDirty(connection)
        }
    }

    /// Call this after any change to a connection. It shuts down a finished connection's sending
    /// side, updates the loop's interest, and sets the deadline for the connection's current wait.
    func update(_ connection: Connection) {
        if connection.pipeline.isFinished { linger(connection) }
        connection.wasUsed = true
        countBytes(of: connection)
        // Skip this for a connection that `flush` will visit. `flush` comes back here, and by then
        // there is usually nothing left to send.
        if !connection.isDirty { setInterest(connection) }
        let wait = connection.pipeline.wait
        if wait != connection.wait { begin(wait, connection) }
    }

    /// Waits for the client to close, after everything is sent.
    private func linger(_ connection: Connection) {
        do {
            try connection.socket.shutdownSending()
            connection.pipeline.phase = .lingering
        } catch {
            close(connection)
        }
    }

    private func setInterest(_ connection: Connection) {
        let interest = connection.pipeline.interest
        guard interest != connection.interest, let registration = connection.registration else {
            return
        }
        connection.interest = interest
        loop.modify(registration, for: interest)
    }

    /// Starts the deadline for the connection's next wait.
    func begin(_ wait: Pipeline.Wait, _ connection: Connection) {
        connection.wait = wait
        let span: Milliseconds? =
            switch wait {
            case .forRequest: limits.idleTimeout
            case .forReader: limits.readerTimeout
            case .forRestOfRequest: limits.requestTimeout
            case .forClose: limits.lingerTimeout
            case .forAnswer: nil
            }
        connection.deadline = span.map { loop.now + $0 }
    }
}
