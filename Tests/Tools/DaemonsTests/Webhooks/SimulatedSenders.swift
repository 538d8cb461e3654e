import API
import HTTPProtocol
import Primitives
import Testing

@testable import Daemons

/// Machines that run a `Dispatcher`, with a cluster's feed, its health board and a receiver. Each
/// step checks that no cursor is beyond a change that the receiver lacks, and that no change
/// overtakes one that it must wait for.
struct SimulatedSenders {
    struct Change {
        /// Unlike the index in the feed, this is never used again after a restore.
        let serial: Int
        /// Orders in the same family have replaced each other. Nil for a change of an event.
        let family: Int?
    }

    struct Machine {
        var file: ChangeCursor?
        var dispatcher: Dispatcher?
        var inFlight: [DeliveryQueue.Attempt] = []
        var reading: (origin: ChangeCursor, result: Dispatcher.Reading)?
        var reachesBoard = true
        var reachesReceiver = true
        /// Why its program has last exited.
        var ending: Dispatcher.Ending?
    }

    var random: PRNG
    var machines = [Machine](repeating: Machine(), count: 3)
    var board: [(report: StandbyReport, at: MonotonicTime)] = []
    var start = ChangeCursor.oldest
    var atOnce = 4
    var continuesAfterRestore = true
    /// The receiver answers each attempt with one of these.
    var statuses = [200]
    private(set) var feed: [Change] = []
    /// How often the receiver has accepted each change, by its serial number.
    private(set) var accepted: [Int: Int] = [:]
    private(set) var restoreMessageCount = 0
    private var now = MonotonicTime.zero
    private var serial = 0
    private var stepCount = 0
    /// For each earlier history, how many of its changes the current one has.
    private var formerHistories: [Int] = []

    init(seed: UInt64) { random = PRNG(seed: seed) }

    var senders: [Int] { machines.indices.filter { machines[$0].dispatcher?.isSending == true } }
    var missing: [Int] { feed.indices.filter { accepted[feed[$0].serial] == nil } }
    var repeatCount: Int { accepted.values.reduce(0, +) - accepted.count }

    mutating func oneIn(_ count: Int) -> Bool { random.next(in: 1...count) == 1 }

    // MARK: the cluster

    mutating func sell(_ count: Int = 1) {
        for _ in 0..<count {
            serial += 1
            feed.append(Change(serial: serial, family: oneIn(15) ? nil : random.next(in: 0...7)))
        }
    }

    mutating func restore(keeping count: Int) {
        formerHistories = formerHistories.map { min($0, count) } + [count]
        feed.removeLast(feed.count - count)
        board = []
    }

    /// The cursor after this many changes.
    private func cursor(_ count: Int) -> String {
        var writer = ByteWriter()
        writer.u8(4)
        writer.u32(UInt32(formerHistories.count))
        writer.u64(UInt64(count))
        writer.u8(0)
        writer.u32(.max)
        return Base32.encode(writer.bytes)
    }

    func parts(of cursor: String?) -> (history: Int, count: Int)? {
        var reader = ByteReader(Array((Base32.decode((cursor ?? "").utf8) ?? []).dropFirst()))
        return try? (Int(reader.u32()), Int(reader.u64()))
    }

    /// Each family has a first order and its successor, and only the successor names the other.
    private func document(_ index: Int) -> JSONValue {
        let change = feed[index]
        var members: [JSONValue.Member] = [
            .init("cursor", .string(cursor(index + 1))), .init("type", .string("t")),
            .init("at", .string("\(change.serial)")),
        ]
        if let family = change.family {
            let first = JSONValue.Member("order_id", .string("first \(family)"))
            let successor: [JSONValue.Member] = [
                .init("order_id", .string("next \(family)")), .init("exchange", .object([first])),
            ]
            members.append(.init("order", .object(change.serial % 2 == 0 ? [first] : successor)))
        }
        return .object(members)
    }

    private func read(after origin: ChangeCursor, limit: Int) -> Dispatcher.Reading {
        let parts = parts(of: origin.end)
        let first = origin == .latest ? feed.count : parts?.count ?? 0
        if parts?.history ?? formerHistories.count == formerHistories.count {
            let indices = first..<min(first + limit, feed.count)
            let members: [JSONValue.Member] = [
                .init("data", .array(indices.map(document))),
                .init("next", .string(cursor(indices.upperBound))),
            ]
            guard let page = ChangePage(.object(members)) else { return .gone }
            guard case .first(let id) = origin, page.changes.first?.id != id else {
                return .page(page)
            }
        }
        guard continuesAfterRestore, let latest = formerHistories.last else { return .gone }
        return .restored(cursor(parts.map { formerHistories[$0.history] } ?? latest), at: .zero)
    }

    private mutating func exchange(_ own: StandbyReport) -> Dispatcher.BoardView {
        board = board.filter { $0.report.name != own.name }.suffix(15) + [(own, now)]
        let reports = board.map { report, time in
            var report = report
            report.age = now.milliseconds(since: time)
            return report
        }
        let cursors = ChangeCursor(own).candidates(in: reports, for: own.receiver).filter {
            if case .page = read(after: $0, limit: 1) { true } else { false }
        }
        return Dispatcher.BoardView(reports: reports, cursors: cursors, askedAt: now)
    }

    // MARK: the machines

    mutating func launch(_ indices: Int...) {
        for index in indices {
            let election = Election(name: "\(index)-\(stepCount)", receiver: "r", startedAt: now)
            machines[index].dispatcher = Dispatcher(
                from: machines[index].file ?? start, atOnce: atOnce, election: election)
            machines[index].ending = nil
        }
    }

    mutating func crash(_ index: Int) {
        machines[index].dispatcher = nil
        machines[index].inFlight = []
        machines[index].reading = nil
    }

    /// - Parameter event: happens before each half of a second.
    mutating func run(seconds: Int, _ event: (inout Self) -> Void = { _ in }) {
        for _ in 0..<2 * seconds {
            event(&self)
            now = now + Milliseconds(500)
            stepCount += 1
            for index in machines.indices { step(index) }
        }
    }

    private mutating func step(_ index: Int) {
        var machine = machines[index]
        defer { machines[index] = machine }
        guard var dispatcher = machine.dispatcher else { return }
        if let (origin, result) = machine.reading.take() {
            dispatcher.didRead(result, after: origin)
        }
        if let origin = dispatcher.wantedRead {
            machine.reading = (origin, read(after: origin, limit: random.next(in: 1...20)))
        }
        machine.inFlight.removeAll { attempt in
            guard !oneIn(4) else { return false }
            let verdict: WebhookReply.Verdict =
                machine.reachesReceiver ? receive(attempt) : .retry("no route", after: .seconds(2))
            dispatcher.didEnd(attempt, with: verdict, isAnswered: machine.reachesReceiver, at: now)
            return true
        }
        if (stepCount + index) % 6 == 0 || dispatcher.isFinished, dispatcher.cursor != .latest,
            let own = dispatcher.standbyReport(at: now)
        {
            dispatcher.didSeeBoard(machine.reachesBoard ? exchange(own) : nil, at: now)
        }
        if dispatcher.cursor.reported != nil, dispatcher.cursor != machine.file {
            requireAccepted(dispatcher.cursor)
            machine.file = dispatcher.cursor
        }
        for attempt in dispatcher.beginAttempts(at: now) {
            requireOrder(of: attempt, from: dispatcher.cursor)
            machine.inFlight.append(attempt)
        }
        if machine.inFlight.count > atOnce { Issue.record("too many attempts") }
        machine.dispatcher = dispatcher
        if dispatcher.isFinished, let own = dispatcher.standbyReport(at: now) {
            if machine.reachesBoard { _ = exchange(own) }
            machine.dispatcher = nil
            machine.reading = nil
            machine.ending = dispatcher.ending
        }
    }

    private mutating func receive(_ attempt: DeliveryQueue.Attempt) -> WebhookReply.Verdict {
        let status = statuses[random.next(in: 0...statuses.count - 1)]
        if status == 200, let serial = attempt.serial { accepted[serial, default: 0] += 1 }
        if status == 200, attempt.change.type == "cluster.restored" { restoreMessageCount += 1 }
        return WebhookReply(status: status).verdict(after: min(attempt.failures, 2))
    }

    private func requireAccepted(_ cursor: ChangeCursor) {
        guard let end = parts(of: cursor.end), end.history == formerHistories.count else { return }
        let range = (parts(of: cursor.start)?.count ?? 0)..<end.count
        if let skipped = range.first(where: { accepted[feed[$0].serial] == nil }) {
            Issue.record("change \(skipped) was skipped at step \(stepCount)")
        }
    }

    private func requireOrder(of attempt: DeliveryQueue.Attempt, from cursor: ChangeCursor) {
        guard let index = feed.firstIndex(where: { $0.serial == attempt.serial }) else { return }
        let family = feed[index].family
        let overtaken = feed[..<index].dropFirst(parts(of: cursor.start)?.count ?? 0).first {
            (family == nil || $0.family == nil || $0.family == family) && accepted[$0.serial] == nil
        }
        if let overtaken { Issue.record("\(feed[index]) overtook \(overtaken)") }
    }
}

extension DeliveryQueue.Attempt {
    /// Nil for `cluster.restored`.
    fileprivate var serial: Int? { change.document["at"]?.text.flatMap { Int($0) } }
}
