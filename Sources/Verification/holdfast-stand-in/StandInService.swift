import HTTPProtocol
import HTTPConnections
import PaymentPrograms
import PaymentProviders
import Primitives
import ProviderStandIns
import SystemIO

/// Serves a stand-in (a test double of a payment provider) over HTTP. Each change is written to a
/// log file, the *book*, before it is answered. So the process can be killed at any moment, and
/// resumes where it was.
final class StandInService<Account: ProviderAccount> {
    private let loop: EventLoop
    private let lock: DirectoryLock
    private var bookFile: BookFile<PosixDisk, StandInInput>
    private var provider: ProviderStandIn<Account>
    private var server: HTTPServer<StandInService>?
    private let webhookClient: HTTPClient?
    private let webhookURL: ServerURL?
    private var answers: [(slot: ResponseSlot, answer: WebResponse)] = []
    /// How many inputs the book had at startup.
    let replayedCount: Int

    private static var bodyBytesMax: Int { 64 * 1_024 }
    /// The timeout for a webhook's response, which matches Razorpay's.
    private static var webhookTimeout: Milliseconds { .seconds(5) }
    /// The longest wait before due tasks are checked.
    private static var pause: Milliseconds { Milliseconds(50) }

    /// Locks the directory, replays its book, and listens.
    /// - Parameters:
    ///   - provider: a stand-in with no inputs yet.
    ///   - seed: selects the faults from now on. Nil means no faults.
    init(
        loop: EventLoop, listen: [SocketAddress], directory: String,
        provider: ProviderStandIn<Account>, seed: UInt64? = nil, webhookURL: ServerURL? = nil
    ) throws(ProviderError) {
        self.loop = loop
        self.webhookURL = webhookURL
        webhookClient = webhookURL.map {
            HTTPClient(loop: loop, server: $0, connectionsMax: 16, waitingMax: 4_096)
        }
        var disk = PosixDisk()
        do throws(DiskError) {
            try disk.makeDirectory(directory)
        } catch {
            throw .disk(error)
        }
        do throws(DirectoryLockError) {
            lock = try DirectoryLock(directory: directory)
        } catch {
            throw .locked(error)
        }
        var provider = provider
        var count = 0
        bookFile = try BookFile(disk: disk, directory: directory) { input in
            provider.replay(input)
            count += 1
        }
        replayedCount = count
        // Each startup gets different faults, or the same one would always come first.
        if let seed { provider.misbehaviour = Misbehaviour(seed: seed &+ UInt64(count)) }
        self.provider = provider
        do throws(SystemError) {
            server = try HTTPServer(
                loop: loop, listener: try ListeningSocket(at: listen), limits: HTTPServerLimits(),
                service: self)
        } catch {
            throw .system(error)
        }
    }

    var address: SocketAddress? { server?.address }

    /// Runs one iteration: reads requests, makes them durable, then answers. After an error,
    /// nothing has been answered, and the process must exit.
    func iterate() throws(ProviderError) {
        loop.iterate(waitingAtMost: answers.isEmpty ? Self.pause : .zero)
        let webhooks = webhookURL == nil ? [] : provider.takeWebhooks(at: loop.instant.wall)
        for input in provider.takeInputs() { bookFile.append(input) }
        try bookFile.commit()
        let iterationAnswers = answers
        answers.removeAll(keepingCapacity: true)
        for (slot, answer) in iterationAnswers {
            if answer.isLost {
                server?.abandon(slot)
            } else {
                server?.respond(at: slot, with: HTTPResponse(answer))
            }
        }
        server?.flush()
        for webhook in webhooks { post(webhook) }
    }

    private func post(_ webhook: WebRequest) {
        guard let webhookClient, let webhookURL else { return }
        var headers = HeaderBlock()
        for field in webhook.headers.fields { _ = headers.add(received: field.name, field.value) }
        let request = HTTPRequest(
            .post, webhookURL.target, host: webhookURL.host, headers: headers, body: webhook.body)
        webhookClient.send(request, timeout: Self.webhookTimeout) { [weak self] result in
            guard let self else { return }
            let status = (try? result.get()).map { Int($0.status) }
            provider.recordWebhookResponse(status, to: webhook, at: loop.instant.wall)
        }
    }
}

extension StandInService: HTTPService {
    func validateHead(_ head: RequestHead, on _: ConnectionID) -> HeadDecision {
        .accept(bodyBytesMax: Self.bodyBytesMax)
    }

    func respond(to request: IncomingRequest, at slot: ResponseSlot) {
        let answer = provider.respond(to: WebRequest(request), at: loop.instant.wall)
        answers.append((slot, answer))
    }

    func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        switch error {
        case .malformed(let error): HTTPResponse(error.status)
        case .noSpace: HTTPResponse(.serviceUnavailable)
        case .tooSlow: HTTPResponse(.requestTimeout)
        }
    }
}

extension StandInInput: BookRecord {}

extension WebRequest {
    fileprivate init(_ request: IncomingRequest) {
        let head = request.head
        self.init(
            "\(head.method.name)", String(decoding: head.pathAndQuery, as: UTF8.self),
            headers: WebHeaders(head.fields), body: request.body)
    }
}

extension HTTPResponse {
    fileprivate init(_ answer: WebResponse) {
        let status = UInt16(exactly: answer.status).flatMap(HTTPStatus.init(rawValue:))
        self.init(status ?? .internalServerError, body: answer.body)
        for field in answer.headers.fields { _ = headers.add(received: field.name, field.value) }
    }
}
