import HTTPProtocol
import Primitives
import Telemetry
import Testing

struct LastDayTests {
    private let metrics = NodeMetrics(
        routes: [RouteLabels(method: "POST", route: "/holds")], shards: [], build: [])

    private func instant(_ second: Int64) -> Instant {
        Instant(monotonic: .zero + .seconds(second), wall: .zero + .seconds(second))
    }

    /// Iterates once a second. A leader confirms the node's state up to `silentFrom`.
    private func run(
        _ recorder: inout DayRecorder, _ seconds: ClosedRange<Int64>, leader: UInt16?,
        silentFrom: Int64 = .max
    ) {
        for second in seconds {
            recorder.observe(
                leader: leader.map(NodeID.init),
                confirmedAt: instant(min(second, silentFrom)).monotonic, at: instant(second))
        }
    }

    private func minutes() throws -> JSONValue { try JSONValue(parsing: metrics.lastDay.json()) }

    @Test func eachMinuteHasItsOwnCounts() throws {
        var recorder = DayRecorder(metrics, holdRoute: 0)
        run(&recorder, 0...10, leader: 1)
        metrics.holds[.accepted].add(5)
        metrics.holds[.seatsUnavailable].add(2)
        for milliseconds: UInt64 in Array(repeating: 4, count: 99) + [900] {
            metrics.httpRequests.observe(route: 0, status: 201, nanoseconds: milliseconds << 20)
        }
        run(&recorder, 11...70, leader: 1)
        metrics.payments[.succeeded].add()
        run(&recorder, 71...75, leader: 1)
        #expect(
            String(decoding: metrics.lastDay.json(), as: UTF8.self) == """
                [{"at":"1970-01-01T00:00:00.000Z","led_ms":{"1":60000},"leaderless_ms":0,\
                "holds":5,"refusals":2,"payments":0,"hold_p99_ms":5},\
                {"at":"1970-01-01T00:01:00.000Z","led_ms":{"1":15000},"leaderless_ms":0,\
                "holds":0,"refusals":0,"payments":1,"hold_p99_ms":null}]
                """)
    }

    @Test func aLeadersSilenceCountsAsTimeWithoutOne() throws {
        var recorder = DayRecorder(metrics, holdRoute: 0)
        run(&recorder, 0...21, leader: 1, silentFrom: 20)
        run(&recorder, 22...24, leader: nil, silentFrom: 20)
        run(&recorder, 25...60, leader: 2)
        let minute = try minutes()[0]
        #expect(minute?["leaderless_ms"]?.integer == 5_000)
        #expect(minute?["led_ms"]?["1"]?.integer == 20_000)
        #expect(minute?["led_ms"]?["2"]?.integer == 35_000)
    }

    @Test func aSuspendedProcessLeavesAGap() throws {
        var recorder = DayRecorder(metrics, holdRoute: 0)
        run(&recorder, 0...10, leader: 1)
        run(&recorder, 180...181, leader: 1)
        #expect(try minutes()[0]?["led_ms"]?["1"]?.integer == 10_000)
        #expect(try minutes()[1]?["at"]?.text == "1970-01-01T00:03:00.000Z")
    }

    @Test func onlyADayIsKept() throws {
        var recorder = DayRecorder(metrics, holdRoute: 0)
        for minute: Int64 in 0..<1_500 { run(&recorder, minute * 60...minute * 60 + 1, leader: 1) }
        #expect(try minutes()[0]?["at"]?.text == "1970-01-01T01:00:00.000Z")
        #expect(try minutes()[LastDay.minuteCountMax] == nil)
    }
}
