import Foundation
import HTTPProtocol
import Synchronization

/// The default transport, which keeps its connections. One thread serves all clients of a process.
///
/// Foundation's client isn't used, because it takes several times the processor time, hides a lost
/// attempt on a kept connection, and crashes if a response ends after its status line (Swift 6.3).
final class ConnectionPool: HoldfastTransport {
    /// A request whose caller is waiting.
    struct Attempt {
        let id: Int
        let request: HoldfastRequest
        let url: HTTPURL
        let deadline: ContinuousClock.Instant
        let caller: CheckedContinuation<HoldfastResponse, any Error>
    }

    /// What other threads tell the pool's thread.
    enum Message {
        case begin(Attempt)
        case abandon(id: Int)
        case connected(origin: String, Result<Connection, any Error>)
    }

    static let shared: any HoldfastTransport = ConnectionPool() ?? FoundationTransport()

    private let curl: Libcurl
    /// A pipe that has one byte while there are messages.
    let bell: (reader: Int32, writer: Int32)
    private let messages = Mutex([Message]())
    private let lastID = Atomic(0)

    private init?() {
        var ends: [Int32] = [0, 0]
        guard let curl = Libcurl(), pipe(&ends) == 0 else { return nil }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        self.curl = curl
        bell = (ends[0], ends[1])
        startThread {
            var loop = PoolLoop(pool: self)
            while true { loop.iterate() }
        }
    }

    func send(_ request: HoldfastRequest) async throws -> HoldfastResponse {
        guard let url = HTTPURL(request.url.absoluteString) else {
            // Foundation knows more kinds of URLs, such as those with a password.
            return try await FoundationTransport().send(request)
        }
        do {
            return try await send(request, to: url)
        } catch is Libcurl.RefusedTunnel where url.scheme == .http {
            // Nothing was sent yet, and Foundation needs no tunnel for plain HTTP.
            return try await FoundationTransport().send(request)
        }
    }

    private func send(_ request: HoldfastRequest, to url: HTTPURL) async throws -> HoldfastResponse
    {
        let id = lastID.add(1, ordering: .relaxed).newValue
        let deadline = ContinuousClock.now + request.timeout
        return try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation {
                post(
                    .begin(
                        .init(id: id, request: request, url: url, deadline: deadline, caller: $0)))
                // An earlier cancellation has found no attempt to abandon.
                if Task.isCancelled { post(.abandon(id: id)) }
            }
        } onCancel: {
            post(.abandon(id: id))
        }
    }

    /// Connects on a thread of its own, because libcurl blocks meanwhile.
    func connect(to origin: String) {
        startThread {
            let result = Result { try Connection(to: origin, with: self.curl) }
            self.post(.connected(origin: origin, result))
        }
    }

    /// Blocks unless the bell is readable.
    func takeMessages() -> [Message] {
        var byte: UInt8 = 0
        _ = read(bell.reader, &byte, 1)
        return messages.withLock { messages in
            defer { messages = [] }
            return messages
        }
    }

    private func post(_ message: Message) {
        let isFirst = messages.withLock { messages in
            messages.append(message)
            return messages.count == 1
        }
        if isFirst { _ = write(bell.writer, [0] as [UInt8], 1) }
    }
}

/// Starts a thread that gets no signals. They are for the program's own threads, and OpenSSL's
/// writes may raise SIGPIPE.
private func startThread(_ work: @escaping @Sendable () -> Void) {
    Thread.detachNewThread {
        var signals = sigset_t()
        sigfillset(&signals)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        work()
    }
}
