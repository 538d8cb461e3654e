import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO

/// Polls the provider for events whose webhooks may have been missed, and notifies the nodes. One
/// such poll is called a *review*, and its message to a node is a *notice*.
///
/// It polls each minute, and less and less often while nobody pays. It doesn't repeat a notice that
/// a node has accepted, as long as it remembers it. Its calls also show whether the account works.
final class MissedEventPoller {
    /// Looks up the subject of an event, and notifies the nodes.
    typealias Relay = (any Conversation, _ completion: @escaping (RelayOutcome) -> Void) -> Void

    private let loop: EventLoop
    private let adapter: any ProviderAdapter
    private let runner: ConversationRunner
    private let relay: Relay
    private var timer: TimerID?
    private var pause = MissedEventPoller.pauseMin
    /// Whether there were payments since the last review began.
    private var hasTraffic = false
    /// The ids of the events that need no further notice. When the set is full, it replaces
    /// `handledBefore`.
    private var handled: Set<String> = []
    private var handledBefore: Set<String> = []
    private let pauseMax: Milliseconds
    /// Why the last review's call failed, and how many have failed in a row.
    private var failure: (reason: String, count: Int)?

    private static let firstPause = Milliseconds.seconds(5)
    private static let pauseMin = Milliseconds.seconds(60)
    private static let pauseWhileFailing = Milliseconds.seconds(20)
    /// The longest pause, in seconds, is this times the number of nodes. Stripe allows an idle
    /// account 10,000 reads a month, which is one every 260 s or so. A cluster usually runs one
    /// gateway for each node, and they share that allowance.
    private static let idlePausePerNode: Int64 = 265
    private static let handledMax = 50_000
    /// The most pages with new events in one review. A page has a hundred events. The rest follow a
    /// minute later.
    private static let pagesMax = 20

    init(
        loop: EventLoop, adapter: any ProviderAdapter, runner: ConversationRunner,
        nodeCount: Int, relay: @escaping Relay
    ) {
        pauseMax = min(
            adapter.reviewPauseMax, .seconds(Self.idlePausePerNode * Int64(max(1, nodeCount))))
        self.loop = loop
        self.adapter = adapter
        self.runner = runner
        self.relay = relay
        schedule(after: Self.firstPause)
    }

    deinit {
        if let timer { loop.cancel(timer) }
    }

    private func schedule(after pause: Milliseconds) {
        timer = loop.schedule(after: pause) { [weak self] in
            self?.timer = nil
            self?.hasTraffic = false
            self?.read(page: nil, number: 1)
        }
    }

    /// Records payment activity.
    func didSeePayment() {
        hasTraffic = true
        guard pause > Self.pauseMin, let timer else { return }
        loop.cancel(timer)
        pause = Self.pauseMin
        schedule(after: pause)
    }

    /// Why the account doesn't work. Nil until two reviews in a row have failed, because a single
    /// failure is normal.
    var incident: String? { failure.flatMap { $0.count > 1 ? $0.reason : nil } }

    /// Ends a review, and schedules the next one: soon after a failure, in a minute after payments,
    /// and otherwise after twice the last pause.
    private func finish() {
        pause =
            if let failure {
                failure.count > 1 ? Self.pauseWhileFailing : Self.firstPause
            } else if hasTraffic {
                Self.pauseMin
            } else {
                min(pauseMax, max(Self.pauseMin, pause + pause))
            }
        schedule(after: pause)
    }

    /// Reads one page of events, relays its new events, and goes on to the next page.
    /// - Parameter number: counts the pages with new events, from 1.
    private func read(page: String?, number: Int) {
        let now = loop.instant.wall
        let since = WallTime(now.rawValue - adapter.reviewSpan.rawValue)
        runner.make(adapter.reviewCall(since: since, at: now, page: page)) { [weak self] response in
            guard let self else { return }
            guard let response,
                let found = adapter.reviewPage(response, page: page, at: loop.instant.wall)
            else {
                // During a rush, payments use up the provider's limits, so this call gets a 429 or
                // is never made. That is no failure of the account, as a recent success of another
                // call shows. A 401 (invalid API key) is always a failure, because that success may
                // have been the download of the payment form's script, which needs no API key.
                let hasRecentSuccess = loop.now < runner.lastSuccessAt + Self.firstPause
                let isRush = response?.status == 429 || hasRecentSuccess && response?.status != 401
                let count = (failure?.count ?? 0) + 1
                failure = isRush ? nil : (AccountCheck.reason(for: response), count)
                return finish()
            }
            // The provider is back, so its outage explains the errors of other calls too.
            if failure.take() != nil { runner.failures.forgetOutage() }
            let new = found.items.filter {
                !self.handled.contains($0.id) && !self.handledBefore.contains($0.id)
            }
            relayEach(new[...]) { [weak self] allAccepted in
                guard let self else { return }
                guard allAccepted, let next = found.next, number < Self.pagesMax else {
                    return finish()
                }
                read(page: next, number: new.isEmpty ? number : number + 1)
            }
        }
    }

    /// Sends the notices one at a time, so that payments don't have to wait.
    /// - Parameter completion: gets false if no node accepts a notice.
    private func relayEach(
        _ items: ArraySlice<ReviewPage.Item>, completion: @escaping (Bool) -> Void
    ) {
        guard let item = items.first else { return completion(true) }
        relay(item.conversation) { [weak self] outcome in
            guard let self else { return }
            switch outcome {
            case .delivered, .alreadyReported, .irrelevant: remember(item.id)
            // A 502 means that the provider rejects our API key or this lookup. A person has to fix
            // that, and the other events must not wait for it.
            case .failed(let problem) where problem.status == .badGateway: break
            case .failed, .undelivered: return completion(false)
            }
            relayEach(items.dropFirst(), completion: completion)
        }
    }

    private func remember(_ id: String) {
        if handled.count >= Self.handledMax {
            handledBefore = handled
            handled = []
        }
        handled.insert(id)
    }
}
