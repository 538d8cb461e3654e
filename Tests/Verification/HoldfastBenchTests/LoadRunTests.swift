import Glibc
import HTTPProtocol
import HTTPConnections
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

struct LoadRunTests {
    private let loop: EventLoop

    init() throws { loop = try EventLoop(wakeup: Wakeup()) }

    private func options(_ count: Int, connections: Int) -> LoadOptions {
        var options = LoadOptions()
        options.connections = connections
        options.length = .count(count)
        return options
    }

    private func run(
        _ count: Int, connections: Int, at node: StubServer
    ) throws -> LoadReport {
        try run(options(count, connections: connections), eventIDs: ["evt_1"], at: node)
    }

    private func run(
        _ options: LoadOptions, eventIDs: [String], at node: StubServer
    ) throws -> LoadReport {
        try measure(HoldWorkload(options, eventIDs: eventIDs, run: "r"), options, at: node)
    }

    @Test(arguments: [1, 5]) func aRunRequestsEachHoldOnce(pipelined: Int) throws {
        var keys: Set<String> = []
        var seats: Set<String> = []
        let node = try StubServer(loop: loop) { request in
            guard let body = try? JSONValue(parsing: request.body),
                let key = body["client_reservation_id"]?.text,
                let first = body["seat_ids"]?[0]?.text, let second = body["seat_ids"]?[1]?.text
            else { return .answer(.badRequest) }
            keys.insert(key)
            seats.formUnion([first, second])
            return .answer(.created)
        }
        var options = options(250, connections: 8)
        options.pipelined = pipelined
        let report = try run(options, eventIDs: ["evt_1"], at: node)
        #expect(report.isClean)
        #expect(report.figures.good == 250)
        #expect(keys.count == 250 && seats.count == 500)
        #expect(report.perSecond > 0 && report.span > .zero)
        #expect(report.generatorCPUPerRequest > .zero)
    }

    @Test func refusalsAndErrorsDoNotCountAsHolds() throws {
        var asked = 0
        let node = try StubServer(loop: loop) { _ in
            asked += 1
            return .answer(
                asked % 5 == 0 ? .conflict : asked % 7 == 0 ? .unprocessableContent : .created)
        }
        let report = try run(70, connections: 1, at: node)
        #expect(report.figures.refused == 14)
        #expect(report.figures.errors == [422: 8])
        #expect(report.figures.good == 48)
        #expect(!report.isClean)
    }

    @Test func aRequestWithALostAnswerIsRetriedAndCountedOnce() throws {
        var asked: [String: Int] = [:]
        let node = try StubServer(loop: loop) { request in
            let body = String(decoding: request.body, as: UTF8.self)
            asked[body, default: 0] += 1
            return asked.count % 10 == 0 && asked[body] == 1 ? .hangUp : .answer(.created)
        }
        let report = try run(100, connections: 4, at: node)
        #expect(report.figures.good == 100)
        #expect(asked.count == 100)
        #expect(report.tally.lost == asked.values.count { $0 > 1 })
        #expect(report.tally.lost >= 10)
    }

    /// The requests behind it on the same connection are retried too.
    @Test func aLostPipelinedRequestIsRetriedAndCountedOnce() throws {
        var asked: [String: Int] = [:]
        let node = try StubServer(loop: loop) { request in
            let body = String(decoding: request.body, as: UTF8.self)
            asked[body, default: 0] += 1
            guard asked.count % 10 == 0, asked[body] == 1 else { return .answer(.created) }
            return asked.count % 20 == 0 ? .hangUp : .answer(.serviceUnavailable)
        }
        var options = options(100, connections: 2)
        options.pipelined = 7
        let report = try run(options, eventIDs: ["evt_1"], at: node)
        #expect(report.figures.good == 100)
        #expect(asked.count == 100)
        #expect(report.tally.lost == 5 && report.tally.unavailable == 5)
    }

    @Test func aRunEndsWhenThereAreNoMoreSeats() throws {
        let node = try StubServer(loop: loop) { _ in .answer(.created) }
        var options = LoadOptions()
        options.connections = 2
        options.length = .count(5)
        let report = try run(options, eventIDs: [], at: node)
        #expect(report.figures.good == 0 && node.requests.count == 0)
    }

    /// Many requests are due when the workload runs out.
    @Test func aRunThatEndsEarlyIsMeasuredOnce() throws {
        final class ShortLoad: Workload {
            let goal = "answers"
            private let end = SystemClock.monotonicNow() + .seconds(1) + Milliseconds(500)
            func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
                guard SystemClock.monotonicNow() < end else { return nil }
                bytes.appendRequest("GET", "/healthz")
                return .leader
            }
            func classify(_: UInt16, _: Span<UInt8>, on connection: Int) -> AnswerVerdict { .good }
        }
        let node = try StubServer(loop: loop) { _ in .answer(.ok) }
        var options = LoadOptions()
        options.connections = 8
        options.length = .seconds(10)
        options.pace = .perSecond(5_000)
        options.watched = [ProcessNumber(Int(getpid()))]
        let report = try measure(ShortLoad(), options, at: node)
        #expect(report.watchedCPUPerAnswer.count == 1)
        #expect(report.isClean)
    }

    @Test func seatsAreMadeReadyBeforeTheRun() throws {
        var paths: [String] = []
        let node = try StubServer(loop: loop) { request in
            paths.append(request.pathText)
            switch request.pathText {
            case "/venues": return .answer(.created, body: #"{"venue_id":"ven_1"}"#)
            case "/events":
                return .answer(.created, body: #"{"event_id":"evt_\#(paths.count)"}"#)
            default: return .answer(.noContent, body: "")
            }
        }
        let options = options(40_001, connections: 1)
        let load = try LoadSetup(driver: Driver(at: [node]), options: options).prepare()
        #expect(paths == ["/venues", "/events", "/events", "/healthz", "/cluster/flush"])
        var request: [UInt8] = []
        #expect(load.next(on: 0, to: &request) == .leader)
        #expect(String(decoding: request, as: UTF8.self).hasPrefix("POST /events/evt_2/res"))
    }

    @Test func thePaceIsKeptHoweverSlowAnAnswerIs() throws {
        var asked = 0
        let node = try StubServer(loop: loop) { _ in
            asked += 1
            return asked == 1 ? .silence : .answer(.created)
        }
        var options = options(200, connections: 2)
        options.pace = .perSecond(1_000)
        let report = try run(options, eventIDs: ["evt_1"], at: node)
        #expect(report.figures.good == 200 && report.figures.unsent == 0)
        // The request that waited for the client's timeout was late, and delayed no other.
        #expect(report.latency.longest >= Nanoseconds(1_000_000_000))
        #expect(report.latency.p95 < Nanoseconds(1_000_000_000))
    }

    /// A late answer counts towards the latency, but not towards the rate.
    @Test func anAnswerAfterTheEndOfARunCountsAsLate() throws {
        var asked = 0
        let node = try StubServer(loop: loop) { _ in
            asked += 1
            // Just before the end of two seconds, the first of which is the warm-up.
            return asked == 195 ? .silence : .answer(.created)
        }
        var options = LoadOptions()
        options.connections = 4
        options.length = .seconds(1)
        options.pace = .perSecond(100)
        let report = try run(options, eventIDs: ["evt_1"], at: node)
        #expect(report.figures.late >= 1)
        #expect(report.latency.longest >= Nanoseconds(1_000_000_000))
    }

    /// The preceding hold must not hide the time spent waiting for a connection.
    @Test func aPacedPaymentInheritsItsHoldsDelay() throws {
        var asked = 0
        let node = try StubServer(loop: loop) { request in
            asked += 1
            guard asked > 1 else { return .silence }
            return request.pathText.hasSuffix("/commit")
                ? .answer(.ok, body: "{}") : .answer(.created, body: #"{"hold_id":"hold_1"}"#)
        }
        var options = options(50, connections: 1)
        options.pace = .perSecond(1_000)
        let holds = HoldWorkload(options, eventIDs: ["evt_1"], run: "r")
        let report = try measure(PurchaseWorkload(holds), options, at: node)
        #expect(report.figures.good == 50)
        #expect(report.latency.p50 >= Nanoseconds(500_000_000))
    }

    @Test func aPaymentRunCountsPaymentsAndNotTheirHolds() throws {
        var paths: [String] = []
        let node = try StubServer(loop: loop) { request in
            paths.append(request.pathText)
            guard request.pathText.hasSuffix("/commit") else {
                return .answer(.created, body: #"{"hold_id":"hold_\#(paths.count)"}"#)
            }
            return .answer(.ok, body: "{}")
        }
        let options = options(2, connections: 1)
        let holds = HoldWorkload(options, eventIDs: ["evt_1"], run: "r")
        let report = try measure(PurchaseWorkload(holds), options, at: node)
        #expect(report.figures.good == 2 && report.isClean)
        #expect(
            paths.filter { $0.hasSuffix("/commit") } == [
                "/reservations/hold_1/commit", "/reservations/hold_3/commit",
            ])
    }

    @Test func everyPartOfAMixtureHasItsShare() throws {
        var asked: [String: Int] = [:]
        let node = try StubServer(loop: loop) { request in
            asked[request.pathText, default: 0] += 1
            let isKnown = request.head.fields.values("if-none-match").contains { _ in true }
            return isKnown ? .answer(.notModified, body: "") : .answer(.ok, body: "{}")
        }
        let nodes = ClusterNodes([node.address])
        let load = MixedWorkload(
            (3, ReadWorkload.knownSeatMaps(eventID: "evt_1", nodes: nodes)),
            (1, ReadWorkload.browsing(nodes: nodes)))
        let report = try measure(load, options(400, connections: 2), at: node)
        #expect(report.isClean && report.figures.good == 400)
        let (maps, lists) = (asked["/events/evt_1/seatmap"] ?? 0, asked["/events"] ?? 0)
        #expect(abs(maps - 300) <= 4 && abs(lists - 100) <= 4, "\(asked)")
    }

    @Test func consecutiveSpansAreReportedSeparately() throws {
        let node = try StubServer(loop: loop) { _ in .answer(.created) }
        var options = options(1, connections: 2)
        options.length = .seconds(1)
        options.spans = 2
        options.pace = .perSecond(500)
        options.seatsOnSale.whenSoldOut = .sameSeats
        var reports: [LoadReport] = []
        let holds = HoldWorkload(options, eventIDs: ["evt_1"], run: "r")
        LoadRun(try Driver(at: [node]), options: options, workload: holds).run {
            reports.append($0)
        }
        #expect(reports.count == 2)
        #expect(reports[0].figures.endedAt <= reports[1].figures.startedAt)
        #expect(reports.map(\.figures.good).reduce(0, +) <= node.requests.count)
        #expect(reports.allSatisfy { $0.figures.good > 0 })
    }
}

/// The report of a load that is measured once.
private func measure(
    _ workload: any Workload, _ options: LoadOptions, at node: StubServer
) throws -> LoadReport {
    var reports: [LoadReport] = []
    LoadRun(try Driver(at: [node]), options: options, workload: workload).run { reports.append($0) }
    #expect(reports.count == 1)
    return reports[0]
}

struct ArrivalScheduleTests {
    private let start = MonotonicTime(nanoseconds: 5_000_000_000)

    @Test func requestsComeDueAtTheirRate() {
        var schedule = ArrivalSchedule(perSecond: 2_000, from: start)
        #expect(schedule.next(at: start) == nil)
        let later = start + Milliseconds(3)
        #expect(schedule.countDue(at: later) == 6)
        let due = (0..<7).map { _ in schedule.next(at: later) }
        #expect(due[0] == MonotonicTime(nanoseconds: 5_000_500_000))
        #expect(due[5] == later && due[6] == nil)
    }
}

struct ReadRoundTests {
    private let clock = ManualClock()
    private let noOrders = StubServer.Answer.answer(.ok, body: #"{"data":[]}"#)

    private func readOrders(of users: [String], at nodes: [StubServer]) throws -> AuditEvidence {
        let auditor = Auditor(
            driver: try Driver(at: nodes), provider: nodes[0].address, hall: .small,
            eventID: "evt_1", earlierCharges: [])
        return auditor.readOrders(of: users, until: nodes[0].loop.now + .seconds(10))
    }

    @Test func everyReadIsMadeOnceAndAllNodesShareThem() throws {
        let loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        var askedNodes: [String: [Int]] = [:]
        let nodes = try (0..<3).map { number in
            try StubServer(loop: loop) { request in
                askedNodes[request.pathText, default: []].append(number)
                return noOrders
            }
        }
        let users = (0..<90).map { "\($0)" }
        #expect(try readOrders(of: users, at: nodes).orders.map(\.user).sorted() == users.sorted())
        for user in 0..<90 { #expect(askedNodes["/users/\(user)/orders"] == [user % 3]) }
    }

    @Test func aReadRoundEndsAtItsDeadline() throws {
        let loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        let node = try StubServer(loop: loop) { request in
            // Requested on the connection whose first read was answered.
            if request.pathText == "/users/64/orders" { clock.advance(by: .seconds(10)) }
            return request.pathText == "/users/0/orders" ? noOrders : .silence
        }
        let evidence = try readOrders(of: (0..<70).map { "\($0)" }, at: [node])
        #expect(evidence.failures.kinds.map(\.examples) == [["1 of 70 users"]])
    }
}
