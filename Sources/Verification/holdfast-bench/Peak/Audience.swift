import Primitives
import SystemIO

/// The visitors of `holdfast-bench peak` who have an event's seat map open. Each does what
/// `Web/buyer/seats.js` does: they load the map, follow its stream, and poll while they get no
/// stream.
final class Audience {
    struct Figures: Sendable {
        var polls = LoadFigures()
        /// The greatest age that any visitor's map has reached.
        var oldestMap = Nanoseconds.zero
        var streams = 0
        var streamsRefused = 0
        var streamBytesByNode: [Int] = []
        /// The most stream bytes that one node has sent in a second. It includes the warm-up,
        /// because nodes may have ended all streams by its end.
        var busiestSecondBytes = 0
    }

    private struct Visitor {
        /// The last map's `ETag`.
        var tag = ""
        /// The map's tag or the last message's id, from which a stream would continue.
        var cursor = ""
        /// The revision of the map that the visitor sees. Nil until the first map has loaded.
        var revision: Int?
        /// When the next poll is due, and when the visitor may ask for a stream again.
        var pollAt: MonotonicTime
        var streamAt: MonotonicTime
        /// Starts at the visitor's number, so that not all read the event in the same round.
        var polls: Int
        var refusals = 0
        /// Whether a stream has ended, so that the event's details must be read again.
        var mayHaveMissedEvent = false
    }

    private struct Read {
        let visitor: Int
        let resource: Browsers.Resource
        let dueAt: MonotonicTime
    }

    static var pollEvery: Milliseconds { Milliseconds(6_000) }
    /// A visitor also reads the event itself with every fifth poll of the map.
    static var pollsPerEvent: Int { 5 }
    /// The least time until the next attempt at a stream, after one, two, and more refusals.
    static let backoffMilliseconds: [Int64] = [30_000, 60_000, 120_000]
    private static var tickNanoseconds: UInt64 { 4_000_000 }

    var history = MapHistory()
    private var figures = Figures()
    private var visitors: [Visitor] = []
    /// By tick: the visitors who have something to do then.
    private var agenda: [UInt64: [Int]] = [:]
    private var nextTick: UInt64
    private var draws: UInt64 = 0
    private var pools: [ConnectionPool<Read>] = []
    private let streams: VisitorStreams
    private let event: String
    private let now: () -> MonotonicTime

    /// The visitors load their maps within `pollEvery`. A real crowd takes longer to gather, so
    /// only `streamsMax` of them ask for a stream at once. The others begin as if they had been
    /// refused a while ago.
    init(
        loop: EventLoop, nodes: ClusterNodes, event: String, count: Int, streamsMax: Int,
        connections: Int, now: @escaping () -> MonotonicTime = SystemClock.monotonicNow
    ) {
        let start = now()
        self.event = event
        self.now = now
        nextTick = start.nanoseconds / Self.tickNanoseconds
        streams = VisitorStreams(
            loop: loop, nodes: nodes.addresses, event: event, connections: streamsMax)
        streams.handler = { [unowned self] in handleStreamEvent($1, for: $0) }
        pools = nodes.indices.map { node in
            ConnectionPool(
                loop: loop, nodes: nodes, connections: max(connections / nodes.indices.count, 1)
            ) {
                read, caller in
                caller.call(.node(node)) {
                    Browsers.appendRead(read.resource, of: event, by: read.visitor, to: &$0)
                }
            } answered: { [unowned self] read, status, _ in
                readAnswered(read, status, tag: pools[node.rawValue].answerTag)
            }
        }
        for number in 0..<count {
            let delay = Self.pollEvery.rawValue * Int64(number) / Int64(count)
            let arrival = start + Milliseconds(delay)
            var visitor = Visitor(pollAt: arrival, streamAt: arrival, polls: number)
            // Exactly `streamsMax` visitors ask at once, evenly spread. With 2 streams for 10
            // visitors, those are the visitors 0 and 5.
            let asksAtOnce = number * streamsMax % count < streamsMax
            if !asksAtOnce {
                visitor.refusals = 1
                visitor.streamAt = arrival + draw(0..<Self.backoffMilliseconds[0] * 3 / 2)
            }
            visitors.append(visitor)
            wake(number, at: arrival)
        }
    }

    var isCalling: Bool { !pools.allSatisfy(\.isIdle) }

    func sendDueRequests() {
        let time = now()
        while nextTick * Self.tickNanoseconds <= time.nanoseconds {
            let due = agenda.removeValue(forKey: nextTick) ?? []
            nextTick += 1
            for number in due { act(number, at: time) }
        }
    }

    func startMeasuring() {
        figures = Figures()
        streams.bytesByNode = streams.bytesByNode.map { _ in 0 }
    }

    /// The figures until now. Unanswered requests count with the time that they have waited.
    func measure() -> Figures {
        let time = now()
        for number in visitors.indices { recordMapAge(of: number, at: time) }
        var all = figures
        all.streams = streams.followingCount
        all.streamBytesByNode = streams.bytesByNode
        all.busiestSecondBytes = streams.busiestSecondBytes
        for read in pools.flatMap(\.unanswered) {
            all.polls.recordUnanswered(Nanoseconds(from: read.dueAt, to: time))
        }
        return all
    }

    /// Opens a stream if the visitor has a map and may try one, and otherwise polls the map.
    private func act(_ number: Int, at time: MonotonicTime) {
        let visitor = visitors[number]
        let hasMap = visitor.revision != nil
        let mayTryStream = hasMap && visitor.streamAt <= time
        if !mayTryStream {
            visitors[number].pollAt = time + Self.pollEvery
            return send(.map(unless: visitor.tag), for: number, dueAt: visitor.pollAt)
        }
        var request: [UInt8] = []
        Browsers.appendRead(.stream(after: visitor.cursor), of: event, by: number, to: &request)
        if !streams.ask(for: number, request: request) { backOff(number) }
    }

    private func readAnswered(_ read: Read, _ status: UInt16, tag: String) {
        let number = read.visitor
        let time = now()
        let verdict = AnswerVerdict(status, isGood: status == 200 || status == 304)
        figures.polls.record(verdict, status, Nanoseconds(from: read.dueAt, to: time))
        guard case .map = read.resource else { return }
        guard verdict == .good else {
            visitors[number].pollAt = time + Milliseconds(500)
            return wake(number, at: visitors[number].pollAt)
        }
        show(tag, to: number)
        visitors[number].tag = tag
        visitors[number].polls += 1
        let visitor = visitors[number]
        if visitor.polls % Self.pollsPerEvent == 0 { send(.cachedEvent, for: number, dueAt: time) }
        wake(number, at: min(visitor.pollAt, visitor.streamAt))
    }

    private func handleStreamEvent(_ streamEvent: VisitorStreams.StreamEvent, for number: Int) {
        switch streamEvent {
        case .opened:
            let visitor = visitors[number]
            if visitor.mayHaveMissedEvent || visitor.refusals > 0 {
                send(.event, for: number, dueAt: now())
            }
            visitors[number].refusals = 0
        case .reached(let id): show(id, to: number)
        case .refused(let status):
            if !AttemptResult.status(status).isBusy { figures.polls.record(.wrong, status, .zero) }
            figures.streamsRefused += 1
            backOff(number)
        case .ended:
            let interval = Self.pollEvery.rawValue
            visitors[number].mayHaveMissedEvent = true
            visitors[number].pollAt = now() + draw(interval / 2..<interval)
            wake(number, at: now() + draw(500..<2_000))
        }
    }

    private func backOff(_ number: Int) {
        let steps = Self.backoffMilliseconds
        let least = steps[min(visitors[number].refusals, steps.count - 1)]
        visitors[number].refusals += 1
        visitors[number].streamAt = now() + draw(least..<2 * least)
        wake(number, at: visitors[number].pollAt)
    }

    /// Records that a visitor sees a newer map.
    /// - Parameter cursor: a map's tag or a message's id. The first number in both is the revision.
    private func show(_ cursor: String, to number: Int) {
        recordMapAge(of: number, at: now())
        let digits = cursor.utf8.drop { !(0x30...0x39 ~= $0) }.prefix { 0x30...0x39 ~= $0 }
        visitors[number].revision = Int(Substring(digits)) ?? 0
        visitors[number].cursor = cursor
    }

    private func recordMapAge(of number: Int, at time: MonotonicTime) {
        guard let revision = visitors[number].revision else { return }
        figures.oldestMap = max(figures.oldestMap, history.age(of: revision, at: time))
    }

    private func send(_ resource: Browsers.Resource, for number: Int, dueAt: MonotonicTime) {
        pools[number % pools.count].add(Read(visitor: number, resource: resource, dueAt: dueAt))
    }

    private func wake(_ number: Int, at time: MonotonicTime) {
        let tick = (time.nanoseconds + Self.tickNanoseconds - 1) / Self.tickNanoseconds
        agenda[max(tick, nextTick), default: []].append(number)
    }

    /// A deterministic pseudo-random delay.
    private func draw(_ range: Range<Int64>) -> Milliseconds {
        draws += 1
        return Milliseconds(range.lowerBound + Int64(mix64(draws) % UInt64(range.count)))
    }
}

/// When an event reached each revision, according to the answers to holds. A revision counts the
/// changes to an event's seats, so this tells how outdated a visitor's map is.
struct MapHistory {
    /// Ascending in both fields.
    private var changes: [(revision: Int, at: MonotonicTime)] = []

    mutating func recordChange(to revision: Int, at time: MonotonicTime) {
        if revision > changes.last?.revision ?? 0 { changes.append((revision, time)) }
    }

    /// The time since the first hold that a map of this revision lacks.
    func age(of revision: Int, at now: MonotonicTime) -> Nanoseconds {
        var (low, high) = (0, changes.count)
        while low < high {
            let middle = (low + high) / 2
            if changes[middle].revision > revision { high = middle } else { low = middle + 1 }
        }
        return low < changes.count ? Nanoseconds(from: changes[low].at, to: now) : .zero
    }
}
