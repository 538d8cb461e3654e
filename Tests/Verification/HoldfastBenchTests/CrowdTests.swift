import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

struct CrowdTests {
    private let secret = (0..<32).map { UInt8($0) }
    private let path = "/events/evt_1/queue"

    private func joined(_ count: Int) -> Crowd {
        let crowd = Crowd(count, run: "r")
        for person in 0..<count {
            crowd.join(
                Person(person), PlaceAnswer(ticket: ticket(person), state: "lobby", number: nil))
        }
        return crowd
    }

    /// The first person to join gets the highest ticket number here.
    private func ticket(_ person: Int) -> String {
        Base32.encode(UInt128(7 - person) << 1, after: "que_")
    }

    private var draw: QueueAnswer.Draw {
        get throws {
            QueueAnswer.Draw(
                commitment: SHA256.digest(secret).bytes, secret: secret,
                entriesDigest: try #require(
                    Hex.decode(
                        "faf4aa0796ef8d25e2bd6adc779262b1a8c1943e61aaedbf00d3a665f843d552".utf8)))
        }
    }

    private func queue(_ state: String = "open", serving: Int) -> String {
        #"{"state":"\#(state)","serving":\#(serving),"joined":8}"#
    }

    /// The entries' digest and the order were computed by another program.
    @Test func theDrawOrdersTicketsVerifiably() throws {
        let crowd = joined(8)
        crowd.draw(try draw)
        #expect(crowd.line.map(\.rawValue) == [3, 2, 7, 5, 4, 0, 1, 6])
        #expect(crowd.number(Person(3)) == 1 && crowd.number(Person(6)) == 8)
        #expect(crowd.findings.isEmpty)
        var other = try draw
        other.commitment = secret
        other.entriesDigest = secret
        crowd.draw(other)
        #expect(
            crowd.findings.kinds.map(\.title) == [
                "the draw's secret doesn't match its commitment",
                "the draw doesn't include everybody who joined",
            ])
    }

    @Test func aPlaceThatDiffersFromTheDrawIsFound() throws {
        let crowd = joined(8)
        crowd.draw(try draw)
        func check(_ state: String, _ number: Int, isServed: Bool?) -> Bool {
            crowd.check(
                Person(7), PlaceAnswer(ticket: ticket(7), state: state, number: number),
                isServed: isServed)
        }
        #expect(check("waiting", 3, isServed: nil) && check("over", 3, isServed: true))
        #expect(crowd.findings.isEmpty)
        #expect(!check("waiting", 2, isServed: nil))
        #expect(!check("waiting", 3, isServed: true))
        #expect(!check("admitted", 3, isServed: false))
        #expect(crowd.findings.count == 3)
    }

    @Test func aUserWithTwoPlacesIsReported() {
        let crowd = joined(2)
        crowd.join(Person(1), PlaceAnswer(ticket: ticket(1), state: "lobby", number: nil))
        #expect(crowd.findings.isEmpty)
        crowd.join(Person(1), PlaceAnswer(ticket: "que_9", state: "lobby", number: nil))
        #expect(crowd.findings.kinds.map(\.title) == ["a user has two places"])
    }

    @Test func everybodyJoinsAndSomeJoinTwice() throws {
        let crowd = Crowd(300, run: "r")
        let workload = CrowdJoinWorkload(
            crowd, path: path, until: SystemClock.monotonicNow() + .seconds(60))
        var asked: [String: Int] = [:]
        var bytes: [UInt8] = []
        while workload.next(on: 0, to: &bytes) != nil {
            let body = bytes[(try #require(bytes.lastIndex(of: UInt8(ascii: "{"))))...]
            asked[try #require(try JSONValue(parsing: Array(body))["user_id"]?.text), default: 0] +=
                1
            bytes.removeAll()
        }
        #expect(asked.count == 300 && workload.people == 300)
        #expect(asked.values.reduce(0, +) == CrowdJoinWorkload.requests(of: 300))
        #expect(asked.values.count { $0 == 2 } == 3)
    }

    @Test func queueUpdatesAreFoundWhereverTheStreamIsSplit() {
        let seats = #"data: {"changes":[[1,"H"]],"note":"event: queue"}"#
        let stream = Array(
            """
            HTTP/1.1 200 OK\r\n\r\nevent: seats\n\(seats)\n\n: still there\n\n\
            event: queue\ndata: \(queue(serving: 5))\n\nevent: seats\n\(seats)\n\n\
            event: queue\ndata: \(queue("sold_out", serving: 9))\n\n

            """.utf8)
        for cut in stream.indices {
            var scan = QueueScan()
            let first = scan.read(stream.span.extracting(first: cut))
            let news = scan.read(stream.span.extracting(droppingFirst: cut)) ?? first
            #expect(news?.serving == 9 && news?.state == "sold_out", "cut at \(cut)")
        }
        var scan = QueueScan()
        let long = Array("event: seats\ndata: \(String(repeating: "x", count: 5_000))\n\n".utf8)
        #expect(scan.read(long.span) == nil)
        #expect(scan.read(Array("event: queue\ndata: \(queue(serving: 1))\n".utf8).span) != nil)
    }

    @Test func waitingBuyersEnterWhenServedAndLeaveWhenSoldOut() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        var answer = queue(serving: 3)
        let node = try StubServer(loop: loop) { _ in .answer(.ok, body: answer) }
        let crowd = joined(8)
        crowd.draw(try draw)
        var options = CrowdOptions()
        options.people = 8
        options.stayingCount = 6
        options.listeners = 0
        options.pollInterval = Milliseconds(20)
        let line = WaitingLine(
            loop: loop, edges: ClusterNodes([node.address]), crowd: crowd, options: options,
            eventID: "evt_1")
        line.begin()
        var visitors: [Visitor] = []
        func iterate(until isDone: () -> Bool) {
            let deadline = SystemClock.monotonicNow() + .seconds(20)
            while !isDone(), SystemClock.monotonicNow() < deadline {
                loop.iterate(waitingAtMost: Milliseconds(5))
                while let visitor = line.next() { visitors.append(visitor) }
            }
        }
        iterate { visitors.count == 3 && line.figures.pollCount > 12 }
        #expect(Set(visitors.map(\.ticket)) == Set([3, 2, 7].map(ticket)))
        #expect(line.waitingCount == 3 && line.users.count == 3)
        line.leave(visitors[0], with: nil)
        #expect(line.next() == visitors[0], "he tries again")
        answer = queue("sold_out", serving: 3)
        iterate { line.waitingCount == 0 }
        #expect(line.waitingCount == 0 && visitors.count == 3)
        #expect(line.findings.isEmpty)
    }

    @Test func everyCrowdOptionIsParsed() throws {
        let options = try CrowdOptions().parse([
            "--edges", "127.0.0.1:4", "--people", "5000", "--join-seconds=2", "--stay", "400",
            "--listeners", "7", "--admit", "30", "--buyers", "9", "--watch", "5", "--small",
        ]).0
        #expect(options.edges == [.ipv4(0x7F00_0001, port: 4)] && options.people == 5_000)
        #expect(options.joinSeconds == 2 && options.stayingCount == 400 && options.listeners == 7)
        #expect(options.admittedPerSecond == 30 && options.sale.buyers == 9)
        #expect(options.sale.stadium == .small && options.watched == [ProcessNumber(5)])
        #expect(throws: BenchError.usage("--stay must not exceed --people, 200")) {
            try CrowdOptions().parse(["--people", "200"])
        }
    }
}
