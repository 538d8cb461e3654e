import API
import CommandSupport
import Glibc
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// The main loop of `holdfast webhooks`, which posts each change of the cluster's feed to a shop's
/// URL (the *receiver*). It carries out the `Dispatcher`'s decisions. Its thread posts the changes
/// and saves the cursor. The calls to the nodes have threads of their own.
final class WebhookDaemon {
    let reader: ChangeReader
    let health: HealthReporter
    private var dispatcher: Dispatcher
    private let loop: EventLoop
    private let sender: WebhookSender
    private let secretFile: String
    private let file: CursorFile
    private let feed: BackgroundCalls<ChangeCursor, Dispatcher.Reading>
    /// Exchanges reports with the other copies of this daemon. Nil without `--standby`.
    private let board: BackgroundCalls<StandbyReport, Dispatcher.BoardView?>?
    private let shorten: @Sendable (Milliseconds) -> Milliseconds
    /// The least time between two saves of the cursor. A save takes two syncs, so saving after each
    /// change would limit the rate of `--at-once`.
    private let saveInterval: Milliseconds
    private var nextSaveAt = MonotonicTime.zero
    private var nextReportAt = MonotonicTime.zero

    /// How often pauses and signals are checked.
    private static let tick = Milliseconds(50)
    /// How long the last report may delay the exit.
    private static let lastReportTimeout = Milliseconds.seconds(3)

    /// - Parameter shorten: tests pass this, to record pauses and to skip them.
    init(
        _ arguments: ParsedArguments,
        shorten: @escaping @Sendable (Milliseconds) -> Milliseconds = { $0 }
    ) throws {
        let options = try WebhookOptions(arguments)
        secretFile = options.secretFile
        self.shorten = shorten
        saveInterval = options.atOnce > 1 ? Milliseconds(100) : .zero
        reader = try ChangeReader(arguments)
        // Read the secret once now, so that a bad file is reported at startup.
        _ = try WebhookSigner(try readFile(options.secretFile), path: options.secretFile)
        try Tunnel.requireLibrary(for: reader.nodes + [options.receiver])
        if options.atOnce > 1 { try Self.requireDescriptors(for: options.atOnce) }
        loop = try EventLoop(wakeup: try Wakeup())
        sender = WebhookSender(
            loop: loop, receivers: [ServerURL(options.url)], timeout: WebhookReply.timeout,
            connectionsMax: options.atOnce, waitingMax: options.atOnce,
            limits: .foreign(bodyBytesMax: ChangeReader.answerBytesMax))
        file = try Self.cursorFile(options, group: reader.group)
        let election = options.isStandby ? Self.election(for: options.receiver) : nil
        dispatcher = Dispatcher(from: file.cursor, atOnce: options.atOnce, election: election)
        health = reader.reporter(
            for: .webhooks, election?.name ?? "\(file.path) \(options.receiver)")
        feed = try BackgroundCalls(name: "holdfast-feed", wakeup: loop.wakeup) {
            try Self.makeFeedCaller(arguments, shorten: shorten)
        }
        board = try election.map { [wakeup = loop.wakeup] _ in
            try BackgroundCalls(name: "holdfast-board", wakeup: wakeup) {
                try StandbyBoard(arguments).exchange
            }
        }
        // Log only the host, because the rest of the URL may contain a token.
        let host = options.url.authority.text
        let start = options.startsAtRestore ? "the last restore" : "the \(options.start) change"
        let origin = file.cursor == options.start ? start : "the saved cursor"
        let task = election.map { "standing by as \($0.name) for \(host)" }
        report(
            "\(task ?? "posting to \(host), starting at \(origin)"); cursor file: \(file.path)")
    }

    /// A TLS connection takes five descriptors, and a service begins with a limit of 1,024.
    private static func requireDescriptors(for connectionCount: Int) throws {
        let needed = 64 + 5 * connectionCount
        guard try ProcessUsage.raiseDescriptorLimit() < needed else { return }
        throw CommandError(
            "--at-once \(connectionCount) needs \(needed) open files. Raise `ulimit -n`, or send "
                + "fewer at once.")
    }

    private static func cursorFile(_ options: WebhookOptions, group: UInt8?) throws -> CursorFile {
        let feed = group.flatMap { $0 == 0 ? nil : "\(options.receiver) \($0)" } ?? options.receiver
        let path = try options.cursorFile ?? CursorFile.defaultPath(for: feed)
        let machines = options.isStandby ? " on each machine" : ""
        return try CursorFile(path, else: options.start) {
            "Compare your shop with the cluster's orders, delete \($0)\(machines), and start "
                + "again. All changes that the cluster still has are then sent with the same "
                + "webhook-id as before. After a restore, `--after-restore continue` goes on "
                + "instead."
        }
    }

    /// Creates the election, with a name for this standby. The name is new at each startup, because
    /// cloned machines have the same host name and files.
    private static func election(for receiver: String) -> Election {
        var buffer = [CChar](repeating: 0, count: 256)
        _ = gethostname(&buffer, buffer.count - 1)
        let host = buffer.prefix { $0 > 0x20 && $0 < 0x7F }.prefix(64).map { UInt8($0) }
        let suffix = Hex.encode(SecureRandom.bytes(count: 4))
        return Election(
            name: "\(String(decoding: host, as: UTF8.self))-\(suffix)",
            receiver: Hex.encode(SHA256.first128(Array(receiver.utf8))),
            startedAt: SystemClock.monotonicNow())
    }

    private static func makeFeedCaller(
        _ arguments: ParsedArguments, shorten: @escaping (Milliseconds) -> Milliseconds
    ) throws -> (ChangeCursor) throws -> Dispatcher.Reading {
        let options = try WebhookOptions(arguments)
        let reader = try ChangeReader(arguments)
        reader.shorten = shorten
        var previous: ChangePage?
        var announcedMoment: String?
        return { cursor in
            if let page = previous.take() { reader.rest(after: page) }
            // The feed's beginning fits any history, so only asking shows a restore.
            let skipsPast = options.startsAtRestore && cursor == .oldest
            if cursor.end == nil, cursor != .latest, skipsPast || options.continuesAfterRestore,
                let moment = try reader.restoredMoment(before: cursor), moment != announcedMoment
            {
                if skipsPast {
                    report("without a cursor, no change from before the restore is sent")
                    return .beginningAtRestore(moment, at: SystemClock.wallNow())
                }
                announcedMoment = moment
                return .restored(moment, at: SystemClock.wallNow())
            }
            if let page = try reader.page(after: cursor, limit: options.atOnce > 1 ? 500 : nil),
                options.ignoresLaterRestores || cursor.sharesHistory(with: .after(page.next))
            {
                previous = page
                return .page(page)
            }
            guard options.continuesAfterRestore,
                let moment = try reader.restoredMoment(before: cursor)
            else { return .gone }
            return .restored(moment, at: SystemClock.wallNow())
        }
    }

    /// Runs until it is asked to stop, or until an error needs an operator's attention.
    func run(until isStopRequested: () -> Bool) throws {
        defer { sendLastReport() }
        var failure: (any Error)?
        while !dispatcher.isFinished {
            beginCalls()
            loop.iterate(waitingAtMost: Self.tick)
            do { try takeReplies() } catch { failure = failure ?? error }
            if failure != nil || isStopRequested() { dispatcher.end(.leaving) }
            if loop.now >= nextSaveAt { try save() }
        }
        try save()
        switch dispatcher.ending {
        case .leaving?, nil: if let failure { throw failure }
        case .gap?: throw file.gap
        case .refused(let id)?:
            throw CommandError(
                "the receiver answered 410, so it wants no more webhooks. If you start again, "
                    + "delivery continues with \(id).")
        case .stopped(let name)?:
            throw CommandError(
                "the standby \(name) has stopped all senders, because of a 410 or a restore. See "
                    + "its log.")
        }
    }

    /// Whether the receiver has accepted every change so far, or has failed to accept one.
    func isCaughtUpOrFailing() -> Bool {
        guard dispatcher.isQueueEmpty else { return dispatcher.isFailing }
        // Ask the cluster directly, because the answer to the running long poll may be on its way.
        let page = try? reader.page(after: dispatcher.cursor, waits: false, limit: 1)
        return page?.changes.isEmpty ?? true
    }

    private func beginCalls() {
        for attempt in dispatcher.beginAttempts(at: loop.now) { post(attempt) }
        if let cursor = dispatcher.wantedRead { feed.begin(cursor) }
        guard let board, board.pending == nil, loop.now >= nextReportAt,
            dispatcher.cursor != .latest, let own = dispatcher.standbyReport(at: loop.now)
        else { return }
        board.begin(own)
        nextReportAt = loop.now + Election.reportInterval
    }

    private func takeReplies() throws {
        if let (cursor, reading) = try feed.takeReply() {
            dispatcher.didRead(reading, after: cursor)
            recordHealth()
        }
        guard let (_, view) = try board?.takeReply() else { return }
        let wasSending = dispatcher.isSending
        dispatcher.didSeeBoard(view, at: loop.now)
        if dispatcher.isSending != wasSending {
            report(wasSending ? "standing by, because another standby sends" : "taking over")
        }
        if !dispatcher.isSending, view != nil { recordHealth() }
    }

    private func recordHealth() {
        health.record(dispatcher.incident, oldestChange: dispatcher.oldestChangeTime)
    }

    private func save() throws {
        guard dispatcher.cursor != file.cursor else { return }
        try file.save(dispatcher.cursor)
        // Refresh the loop's clock, because timeouts count from it and the save may have been slow.
        loop.iterate(waitingAtMost: .zero)
        nextSaveAt = loop.now + saveInterval
    }

    private func post(_ attempt: DeliveryQueue.Attempt) {
        let change = attempt.change
        let body = jsonBody { payload in
            payload.field("type", change.type)
            payload.field("timestamp", change.document["at"])
            payload.field("data", change.document)
        }
        let message = WebhookSender.Message(body: body) { [secretFile] in
            // The file is read for each attempt, so that a new secret needs no restart.
            let signer = try WebhookSigner(try readFile(secretFile), path: secretFile)
            return try HeaderBlock(
                signer.headers(id: change.id, body: body, at: SystemClock.wallNow()) + [
                    ("Accept", "*/*")
                ])
        } retryDelay: { [unowned self] result, _ in
            didEnd(attempt, with: result)
            // Never retry here. The dispatcher does, unless another standby has taken over by then.
            return nil
        }
        sender.deliver(message)
    }

    private func didEnd(
        _ attempt: DeliveryQueue.Attempt, with result: Result<ClientResponse, HTTPClientError>
    ) {
        var verdict = WebhookReply.verdict(on: result, after: attempt.failures)
        switch verdict {
        case .accepted: report("delivered \(attempt.change.id) \(attempt.change.type)")
        case .stop: break
        case .retry(let reason, let span):
            report(
                "attempt \(attempt.failures + 1) of \(attempt.change.id) failed: \(reason); "
                    + "retrying in \(span.rawValue / 1_000) s", as: .warning)
            verdict = .retry(reason, after: shorten(span))
        }
        let isAnswered = (try? result.get()) != nil
        dispatcher.didEnd(attempt, with: verdict, isAnswered: isAnswered, at: loop.now)
        recordHealth()
    }

    /// Gives the other standbys the last cursor, and spares them the wait for a silent sender.
    private func sendLastReport() {
        dispatcher.end(.leaving)
        guard let board, let own = dispatcher.standbyReport(at: loop.now) else { return }
        let deadline = loop.exactNow + Self.lastReportTimeout
        var isPosted = false
        while loop.exactNow < deadline {
            _ = try? board.takeReply()
            if board.pending == nil {
                if isPosted { return }
                board.begin(own)
                isPosted = true
            }
            loop.iterate(waitingAtMost: Self.tick)
        }
    }
}

/// Makes blocking calls on a thread of its own, one at a time. The webhook daemon uses it for its
/// calls to the nodes, so that deliveries go on while a node is slow.
final class BackgroundCalls<Request: Sendable, Reply: Sendable> {
    private let requests: Mailbox<Request>
    private let replies: Mailbox<Result<Reply, any Error>>
    /// The request whose reply hasn't been taken.
    private(set) var pending: Request?

    /// - Parameters:
    ///   - wakeup: signalled when there is a reply.
    ///   - makeCaller: runs on the new thread, because a client's loop belongs to one thread.
    init(
        name: String, wakeup: Wakeup,
        makeCaller: @escaping @Sendable () throws -> (Request) throws -> Reply
    ) throws {
        requests = Mailbox(capacity: 1, wakeup: try Wakeup())
        replies = Mailbox(capacity: 1, wakeup: wakeup)
        _ = try Thread.start(name: name) { [requests, replies] in
            let caller = Result { try makeCaller() }
            var batch: [Request] = []
            while requests.wait(into: &batch) == .messages {
                for request in batch { _ = replies.offer(Result { try caller.get()(request) }) }
            }
        }
    }

    deinit { requests.close() }

    /// Does nothing while another request is pending.
    func begin(_ request: Request) {
        if pending == nil, requests.offer(request) { pending = request }
    }

    /// Nil until the pending call has ended. Throws the call's error.
    func takeReply() throws -> (request: Request, reply: Reply)? {
        var batch: [Result<Reply, any Error>] = []
        replies.drain(into: &batch)
        guard let result = batch.first, let request = pending.take() else { return nil }
        return (request, try result.get())
    }
}
