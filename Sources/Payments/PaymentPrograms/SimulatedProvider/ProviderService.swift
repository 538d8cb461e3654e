package import HTTPProtocol
package import HTTPConnections
import PaymentProtocol
package import Primitives
package import SystemIO

/// The settings of the simulated provider's server.
package struct ProviderConfiguration: Sendable {
    /// The addresses to listen on. One host name may resolve to several.
    package var listen: [SocketAddress]
    /// The folder of the provider's book, which is its record of all payments.
    package var directory: String
    package var webhookSecret: SavedSecret
    package var webhookURLs: [ServerURL]
    package init(
        listen: [SocketAddress], directory: String, webhookSecret: SavedSecret,
        webhookURLs: [ServerURL]
    ) {
        self.listen = listen
        self.directory = directory
        self.webhookSecret = webhookSecret
        self.webhookURLs = webhookURLs
    }
}

/// The simulated provider as an HTTP server. The requests of one iteration of the event loop share
/// one sync of the book, and are answered after it.
///
/// A *late* payment is one whose token asks for a delay. Its confirm request is answered when it
/// ends, or with `processing` after 2.5 s.
package final class ProviderService {
    private let loop: EventLoop
    private let lock: DirectoryLock
    private(set) var provider: SimulatedProvider<PosixDisk>
    let webhooks: PaymentNotifier
    private var server: HTTPServer<ProviderService>?
    private var random = SecureRandom()
    /// The answers that wait for the next sync.
    private var answers: [(ResponseSlot, ProviderAnswer)] = []
    /// The confirm requests that wait for late payments. The limit is the highest value that a
    /// node's setting `payment_calls_max` may have.
    private var waiting = PendingConfirms(countMax: 16_384)

    /// Locks the directory, reads the book, resumes late payments, and listens.
    /// - Parameter listener: replaces the configuration's address.
    package init(
        loop: EventLoop, configuration: ProviderConfiguration,
        listener: consuming ListeningSocket? = nil
    ) throws(ProviderError) {
        self.loop = loop
        var disk = PosixDisk()
        do throws(DiskError) {
            try disk.makeDirectory(configuration.directory)
        } catch {
            throw .disk(error)
        }
        do throws(DirectoryLockError) {
            lock = try DirectoryLock(directory: configuration.directory)
        } catch {
            throw .locked(error)
        }
        provider = try SimulatedProvider(
            disk: disk, directory: configuration.directory, at: loop.providerTime)
        webhooks = PaymentNotifier(
            loop: loop, secret: configuration.webhookSecret, urls: configuration.webhookURLs,
            eventPrefix: "evt_\(Base32.encode(random.nextUInt128()))")
        var given = consume listener
        do throws(SystemError) {
            if given == nil { given = try ListeningSocket(at: configuration.listen) }
            guard let socket = given.take() else { return }
            server = try HTTPServer(
                loop: loop, listener: socket, limits: HTTPServerLimits(), service: self)
        } catch {
            throw .system(error)
        }
    }

    package var address: SocketAddress? { server?.address }
    /// How many payments the book has, and how many bytes of a torn record were dropped from its
    /// end.
    package var paymentCount: Int { provider.book.payments.count }
    package var tornBytes: Int { provider.tornBytes }
    /// Whether all connections have closed. Use it after `stop`.
    package var hasNoConnections: Bool { server?.connectionCount == 0 }

    /// Runs one iteration: reads requests, makes them durable, then answers. After an error,
    /// nothing from this iteration has been answered, and the process must end.
    package func iterate() throws(ProviderError) {
        loop.iterate(waitingAtMost: timeout)
        try finishIteration()
    }

    /// The part of `iterate` after the wait, for a host that runs the loop itself.
    package func finishIteration() throws(ProviderError) {
        provider.settleDue(at: loop.providerTime)
        var events = try provider.commit()
        let iterationAnswers = answers
        answers.removeAll(keepingCapacity: true)
        for (slot, answer) in iterationAnswers { send(answer, at: slot) }
        // If a confirm waits for the result, answer it and send no webhook. That is safe because a
        // node keeps asking until it has the result.
        events.removeAll { event in
            guard case .payment(let payment) = event else { return false }
            let slots = waiting.take(payment.reference)
            for slot in slots { send(.payment(payment), at: slot) }
            return !slots.isEmpty
        }
        // Write the answers to the sockets. That may let more requests in, whose answers wait for
        // the next iteration's sync.
        server?.flush()
        for event in events { webhooks.announce(event) }
    }

    /// Stops accepting connections, and closes the open ones after their answers. Clients that wait
    /// for a late payment are told that it is in progress. Keep calling `iterate` until
    /// `hasNoConnections`.
    package func stop() {
        answerWaitingClients()
        // With a limit of zero, later confirms are answered at once.
        waiting = PendingConfirms(countMax: 0)
        server?.drain()
    }

    /// Tells clients that wait for a late payment that it is in progress.
    package func answerWaitingClients() {
        for (reference, slots) in waiting.takeAll() {
            for slot in slots { send(status(of: reference), at: slot) }
        }
    }

    /// Whether requests arrived while the last answers were sent. If so, the next iteration must
    /// not block.
    var hasPendingAnswers: Bool { !answers.isEmpty }

    private var timeout: Milliseconds {
        guard !hasPendingAnswers else { return .zero }
        let longest = Milliseconds.seconds(1)
        guard let due = provider.nextDue else { return longest }
        return min(longest, due.milliseconds(since: loop.now) + Milliseconds(1))
    }

    private func send(_ answer: ProviderAnswer, at slot: ResponseSlot) {
        switch answer {
        case .now(let response): server?.respond(at: slot, with: response)
        case .never: server?.abandon(slot)
        case .onceSettled(let reference):
            if waiting.isFull {
                send(status(of: reference), at: slot)
            } else {
                waiting.add(slot, for: reference)
                loop.schedule(after: .paymentAnswerTimeout) { [weak self] in
                    guard let self else { return }
                    answers += waiting.take(reference).map { ($0, self.status(of: reference)) }
                }
            }
        }
    }

    private func status(of reference: String) -> ProviderAnswer {
        guard let payment = provider.book.payment(reference: reference) else {
            invariantFailure("INV-60: somebody waits for unknown payment \(reference)")
        }
        return .payment(payment.visible)
    }

    private func answer(_ request: IncomingRequest) throws(ProviderProblem) -> ProviderAnswer {
        let host = request.head.fields.first("host").map { String(decoding: $0, as: UTF8.self) }
        let page = "http://\(host ?? "")/act/"
        if let paymentRequest = try PaymentRequest(request.head, request.body) {
            return try answer(paymentRequest, page)
        }
        let path = PathSegments(request.head.path)
        if path.count == 2, path.segment(0, is: "act"), let reference = try? path.text(1) {
            try request.head.require(.get, .head, .post)
            return try visitBank(reference, request)
        }
        if path.count == 2, path.segment(0, is: "v1"), path.segment(1, is: "form") {
            try request.head.require(.get, .head)
            let provider = JSONValue.Member("provider", .string("simulated"))
            let form = PaymentForm(members: [provider], sources: [])
            return .now(webhooks.addingIncident(in: .json { form.writeForm(to: &$0) }))
        }
        let isHealth = path.segment(0, is: "healthz")
        guard path.count == 1, isHealth || path.segment(0, is: "charges") else {
            throw .noSuchResource
        }
        try request.head.require(.get, .head)
        if isHealth { return .now(.json { $0.field("status", "ok") }) }
        return .now(try ChargeReport.answer(request.head, provider.book))
    }

    /// - Parameter page: the page where buyers act.
    private func answer(
        _ request: PaymentRequest, _ page: String
    ) throws(ProviderProblem) -> ProviderAnswer {
        switch request {
        case .create(let terms):
            let new = ProviderPayment(
                id: terms.id, reference: newID("pi"), status: .requiresConfirmation,
                amount: terms.amount, currency: terms.currency)
            let payment = try provider.create(new, token: terms.token, at: loop.providerTime)
            let mayConfirmAtOnce = terms.confirmation(of: payment) != nil
            guard mayConfirmAtOnce else { return .payment(payment) }
            return try provider.confirm(payment.reference, page: page, at: loop.providerTime)
        case .fetch(let id, _):
            return try provider.find(id: id, page: page)
        case .confirm(let confirmation):
            return try provider.confirm(confirmation.reference, page: page, at: loop.providerTime)
        case .cancel(_, let reference):
            return try provider.cancel(reference)
        case .refund(let terms):
            return try provider.refund(terms, as: newID("re"), at: loop.providerTime)
        }
    }

    /// A browser gets a page on which the buyer decides. Any other caller approves the payment.
    private func visitBank(
        _ reference: String, _ request: IncomingRequest
    ) throws(ProviderProblem) -> ProviderAnswer {
        let approves = !BankPage.declines(request.body)
        guard BankPage.isWanted(by: request.head) else {
            return try provider.act(reference, approves: approves)
        }
        // The page itself says if the payment is unknown.
        if request.head.method == .post { _ = try? provider.act(reference, approves: approves) }
        return .now(BankPage.response(for: provider.book.payment(reference: reference)?.visible))
    }

    private func newID(_ prefix: String) -> String {
        "\(prefix)_\(Base32.encode(random.nextUInt128()))"
    }
}

extension EventLoop {
    /// The provider's clock. `holdfast dev` can move the wall clock forward, by `wallLead`. Late
    /// payments wait by the monotonic clock, so the lead is added to that clock too.
    fileprivate var providerTime: Instant { Instant(monotonic: now + wallLead, wall: instant.wall) }
}

extension ProviderService: HTTPService {
    package func validateHead(_ head: RequestHead, on _: ConnectionID) -> HeadDecision {
        .accept(bodyBytesMax: PaymentRequest.bodyBytesMax)
    }

    package func respond(to request: IncomingRequest, at slot: ResponseSlot) {
        do throws(ProviderProblem) {
            answers.append((slot, try answer(request)))
        } catch {
            answers.append((slot, .now(error.response)))
        }
    }

    package func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        switch error {
        case .malformed(let error):
            ProviderProblem(error.status, error.detail.description).response
        case .noSpace: ProviderProblem(.serviceUnavailable, "The server is overloaded.").response
        case .tooSlow:
            ProviderProblem(.requestTimeout, "The request took too long to arrive.").response
        }
    }
}

/// Confirms that are answered when their late payments settle. They are bounded, because a client
/// may keep giving up and retrying for as long as a payment is in progress.
struct PendingConfirms {
    private var slots: [String: [ResponseSlot]] = [:]
    private var count = 0
    private let countMax: Int

    init(countMax: Int) { self.countMax = countMax }

    var isFull: Bool { count >= countMax }

    mutating func add(_ slot: ResponseSlot, for reference: String) {
        invariant(!isFull, "INV-62: \(count) confirms wait, at most \(countMax) may")
        slots[reference, default: []].append(slot)
        count += 1
    }

    /// Takes the confirms that wait for the payment, in order of arrival.
    mutating func take(_ reference: String) -> [ResponseSlot] {
        let taken = slots.removeValue(forKey: reference) ?? []
        count -= taken.count
        return taken
    }

    /// Takes all waiting confirms.
    mutating func takeAll() -> [(reference: String, slots: [ResponseSlot])] {
        defer { self = PendingConfirms(countMax: countMax) }
        return slots.map { ($0.key, $0.value) }
    }
}

/// Why the provider can't start or continue.
package enum ProviderError: Error, Hashable, Sendable, CustomStringConvertible {
    case disk(DiskError)
    /// The book has a bad line at this offset, and it isn't the last line.
    case damaged(String, offset: Int)
    case locked(DirectoryLockError)
    case system(SystemError)

    package var description: String {
        switch self {
        case .disk(let error): "\(error)"
        case .damaged(let path, let offset):
            "\(path) is damaged at byte \(offset), so its charges can't be counted"
        case .locked(let error): "\(error)"
        case .system(let error): "\(error)"
        }
    }
}
