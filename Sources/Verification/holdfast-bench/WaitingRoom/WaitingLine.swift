import HTTPProtocol
import Primitives
import SystemIO

/// The people at the front of the line in `holdfast-bench crowd`, who wait until they are admitted,
/// and then become the sale's visitors. Most of them poll the waiting room, and the others follow
/// its stream. All of them connect to `edges`, the proxies in front of the nodes.
///
/// A person's *number* is their rank in the order of admission, from 1.
final class WaitingLine: VisitorSource {
    /// The state of one person.
    private enum Stage {
        /// → buying, gone
        case waiting
        /// → gone
        case buying
        /// The person left with this many seats, or with none if the event sold out first.
        case gone(seats: Int)
    }

    private let loop: EventLoop
    private let edges: ClusterNodes
    private let crowd: Crowd
    private let options: CrowdOptions
    private let request: [UInt8]
    /// Each person's state, indexed by their number minus 1.
    private var stages: [Stage]
    /// Those from `nextVisitorIndex` on have yet to buy.
    private var admitted: [Visitor] = []
    private var nextVisitorIndex = 0
    private(set) var waitingCount: Int

    /// The numbers of the people who poll in this round and in the next.
    private var round: [Int]
    private var nextRound: [Int] = []
    private var polledInRound = 0
    private var roundBeganAt = MonotonicTime.zero
    /// Polls for one person after another. Real browsers would use more connections, but send the
    /// same requests.
    private lazy var polls = ConnectionPool<(number: Int, sentAt: MonotonicTime)>(
        loop: loop, nodes: edges, connections: Self.pollConnectionsMax, retries: true
    ) { [unowned self] _, caller in
        caller.call(.node(edges.indices[polledInRound % edges.indices.count])) { $0 += request }
    } answered: { [unowned self] poll, status, body in
        figures.latency.record(Nanoseconds(from: poll.sentAt, to: SystemClock.monotonicNow()))
        handlePoll(status, [UInt8](copying: body), for: poll.number)
    }

    private let streams: EventStreams
    /// The numbers of the people who follow the stream, by their subscriber index in `streams`.
    private let subscriberNumbers: [Int]
    private var scans: [QueueScan]

    private(set) var figures = LineFigures()
    private(set) var findings = Findings()

    private static var pollConnectionsMax: Int { 128 }
    private static var tickInterval: Milliseconds { Milliseconds(5) }
    /// Browsers wait this long before they reconnect.
    private static var reconnectInterval: Milliseconds { .seconds(1) }

    init(
        loop: EventLoop, edges: ClusterNodes, crowd: Crowd, options: CrowdOptions, eventID: String
    ) {
        self.loop = loop
        self.edges = edges
        self.crowd = crowd
        self.options = options
        var request: [UInt8] = []
        request.appendRequest("GET", "/events/\(eventID)/queue")
        self.request = request
        waitingCount = options.stayingCount
        stages = Array(repeating: .waiting, count: options.stayingCount)
        // Spread the subscribers evenly over the line.
        subscriberNumbers = (0..<options.listeners).map {
            $0 * options.stayingCount / options.listeners + 1
        }
        let listening = Set(subscriberNumbers)
        // People poll in random order, not in the order of their numbers.
        var random = PRNG(seed: options.sale.seed)
        round = (1...options.stayingCount).filter { !listening.contains($0) }
        for last in round.indices.dropFirst().reversed() {
            round.swapAt(last, random.next(in: 0...last))
        }
        scans = Array(repeating: QueueScan(), count: options.listeners)
        streams = EventStreams(loop: loop, event: eventID, subscribers: options.listeners)
        streams.handler = { [unowned self] in handleStreamData($0, $1) }
        streams.lossHandler = { [unowned self] in reconnect($0) }
    }

    /// Opens the streams and starts polling.
    func begin() {
        for subscriber in subscriberNumbers.indices { listen(subscriber) }
        roundBeganAt = SystemClock.monotonicNow()
        tick()
    }

    // MARK: VisitorSource

    var users: [String] {
        zip(crowd.line, stages).compactMap { person, stage in
            if case .waiting = stage { nil } else { crowd.user(person) }
        }
    }

    func next() -> Visitor? {
        guard nextVisitorIndex < admitted.count else { return nil }
        nextVisitorIndex += 1
        return admitted[nextVisitorIndex - 1]
    }

    func leave(_ visitor: Visitor, with order: OrderReceipt?) {
        // A visitor who got nothing tries again, after the others who were admitted.
        guard let order else { return admitted.append(visitor) }
        guard let person = crowd.person(ofUser: visitor.user) else { return }
        stages[crowd.number(person) - 1] = .gone(seats: order.seats.count)
    }

    /// How many seats the person with this number bought.
    func seats(ofNumber number: Int) -> Int {
        guard number <= stages.count, case .gone(let seats) = stages[number - 1] else { return 0 }
        return seats
    }

    // MARK: polling

    private func handlePoll(_ status: UInt16, _ body: [UInt8], for number: Int) {
        figures.pollCount += 1
        if status != 200 { findings.add("the waiting room can't be read", "status \(status)") }
        if let queue = QueueAnswer(body) { update(number, queue) }
        if isWaiting(number) { nextRound.append(number) }
    }

    private func isWaiting(_ number: Int) -> Bool {
        if case .waiting = stages[number - 1] { true } else { false }
    }

    /// Sends the polls that are due. Everybody polls once in each round.
    private func tick() {
        guard waitingCount > 0 else { return }
        let now = SystemClock.monotonicNow()
        let age = now.milliseconds(since: roundBeganAt).rawValue
        // A round's polls are spread evenly: after half of the interval, half of them are due.
        let due = Int(age) * round.count / Int(options.pollInterval.rawValue)
        while polledInRound < min(due, round.count), polls.hasFreeConnection {
            polledInRound += 1
            polls.add((round[polledInRound - 1], SystemClock.monotonicNow()))
        }
        if polledInRound == round.count, age >= options.pollInterval.rawValue {
            (round, nextRound) = (nextRound, [])
            polledInRound = 0
            roundBeganAt = now
        }
        loop.schedule(after: Self.tickInterval) { [weak self] in self?.tick() }
    }

    // MARK: following the stream

    private func listen(_ subscriber: Int) {
        guard isWaiting(subscriberNumbers[subscriber]) else { return }
        scans[subscriber] = QueueScan()
        do throws(SystemError) {
            try streams.open(
                subscriber, at: edges.addresses[subscriber % edges.addresses.count])
        } catch {
            reconnect(subscriber)
        }
    }

    private func reconnect(_ subscriber: Int) {
        figures.reconnects += 1
        loop.schedule(after: Self.reconnectInterval) { [weak self] in self?.listen(subscriber) }
    }

    private func handleStreamData(_ subscriber: Int, _ bytes: Span<UInt8>) {
        guard let queue = scans[subscriber].read(bytes) else { return }
        update(subscriberNumbers[subscriber], queue)
        if !isWaiting(subscriberNumbers[subscriber]) { streams.close(subscriber) }
    }

    // MARK: updates

    /// Applies the waiting room's state to a waiting person, who is then admitted, leaves, or keeps
    /// waiting.
    private func update(_ number: Int, _ queue: QueueAnswer) {
        guard isWaiting(number) else { return }
        if number <= queue.serving {
            stages[number - 1] = .buying
            admitted.append(crowd.visitor(crowd.line[number - 1]))
        } else if queue.state == "sold_out" {
            stages[number - 1] = .gone(seats: 0)
        } else {
            return
        }
        waitingCount -= 1
    }
}
