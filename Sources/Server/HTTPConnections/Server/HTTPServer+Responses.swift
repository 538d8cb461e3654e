import HTTPProtocol
import Primitives
import SystemIO

/// Sending responses, and what a connection does next.
extension HTTPServer {
    /// What may be sent in one turn. The kernel copies it, which takes some milliseconds.
    private static var bytesPerTurnMax: Int { 8 << 20 }
    /// A call to the kernel takes as long as so many bytes.
    private static var bytesPerCall: Int { 8 << 10 }

    /// Sends the responses that were given since the last call. Where they are too many or too
    /// large for one turn, the rest is sent in the next ones: other work of the thread comes first.
    package func flush() {
        if !streaming.isEmpty {
            streaming.removeAll { !$0.pipeline.isStreaming }
            for connection in streaming { markDirty(connection) }
        }
        var bytesLeft = Self.bytesPerTurnMax
        var index = 0
        // A connection that has sent may read more requests, whose responses add to the list.
        while index < dirty.count, bytesLeft > 0 {
            let connection = dirty[index]
            index += 1
            connection.isDirty = false
            guard connection.pipeline.phase != .closed else { continue }
            bytesLeft -= Self.bytesPerCall + send(connection)
        }
        guard index < dirty.count else { return dirty.removeAll(keepingCapacity: true) }
        dirty.removeFirst(index)
        // The loop waits for nothing before its next turn.
        loop.schedule(after: .zero) {}
    }

    func markDirty(_ connection: Connection) {
        guard !connection.isDirty else { return }
        connection.isDirty = true
        dirty.append(connection)
    }

    /// - Returns: how many bytes were sent.
    private func send(_ connection: Connection) -> Int {
        var sent = 0
        do {
            sent = try connection.pipeline.flush(to: connection.socket)
            // A client that reads is given more time.
            if sent > 0, connection.wait == .forReader { begin(.forReader, connection) }
        } catch {
            close(connection)
            return sent
        }
        // What is moved now is sent in the next turn, so that other connections come first.
        if connection.pipeline.receiveBody() == .failed {
            close(connection)
            return sent
        }
        // There may be room again for requests that were already received.
        readRequests(connection)
        return sent
    }

    /// The server is draining: the connection ends after the requests that it has begun.
    func drain(_ connection: Connection) {
        guard connection.pipeline.phase == .open else { return }
        if !connection.pipeline.parser.isIdle {
            // A request has begun. `finish` closes the connection after it, or after the last of
            // those that are received.
            connection.pipeline.drainsReceived =
                !connection.pipeline.takesRequests || connection.isPostponed
        } else if connection.pipeline.isDrained {
            close(connection)
        } else {
            connection.pipeline.closeAfterLastResponse()
            markDirty(connection)
        }
    }

    /// To be called after any change of a connection: lingers once everything is sent, tells the
    /// loop what to report, and sets a deadline for what the connection now waits for.
    func update(_ connection: Connection) {
        if connection.pipeline.isFinished { linger(connection) }
        countBytes(of: connection)
        setInterest(connection)
        let wait = connection.pipeline.wait
        if wait != connection.wait { begin(wait, connection) }
    }

    /// Everything is sent: the client should close now.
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

    /// The connection waits for this from now on: starts the deadline for it.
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
