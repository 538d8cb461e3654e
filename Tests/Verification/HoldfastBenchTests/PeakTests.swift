import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

final class PeakTrafficTests {
    private let loop: EventLoop
    private let node: StubServer
    private var now = MonotonicTime.zero
    private let held = StubServer.Answer.answer(.created, body: #"{"hold_id":"hold_1"}"#)

    init() throws {
        loop = try EventLoop(wakeup: Wakeup())
        node = try StubServer(loop: loop) { _ in .silence }
    }

    /// Has one connection for each kind of request. All buyers are due at time zero.
    private func traffic(buyers: Int) -> PeakTraffic {
        let browsers = Browsers(secret: [1], run: "r", now: WallTime(0))
        let holds = HoldWorkload(LoadOptions(), eventIDs: ["evt_1"], run: "r", browsers: browsers)
        let traffic = PeakTraffic(
            loop: loop, nodes: ClusterNodes([node.address]), workload: holds, smallHall: holds,
            browsers: browsers, connections: 1, now: { [unowned self] in now })
        for _ in 0..<buyers { traffic.addBuyer(dueAt: .zero) }
        return traffic
    }

    private func iterate(while condition: () -> Bool) {
        for _ in 0..<2_000 where condition() { loop.iterate(waitingAtMost: Milliseconds(5)) }
    }

    @Test func atThePeakTwoOfFiveBuyersPayAndHalfOfTheReadersGetMaps() {
        var counts: [Substring?: Int] = [:]
        node.answer = { [held] request in
            counts[request.pathText.split(separator: "/").last, default: 0] += 1
            return request.pathText.hasSuffix("/reservations") ? held : .answer(.ok)
        }
        let traffic = traffic(buyers: 10)
        for _ in 0..<6 { traffic.addReader(dueAt: .zero) }
        iterate { traffic.isCalling }
        #expect(counts == ["reservations": 10, "commit": 4, "events": 3, "seatmap": 3])
        #expect(traffic.figures.checkouts.good == 4 && traffic.figures.reads.good == 6)
    }

    @Test func aLatecomerWhoseSeatsAreTakenLoadsTheMap() {
        node.answer = { .answer($0.pathText.hasSuffix("/seatmap") ? .ok : .conflict) }
        let traffic = traffic(buyers: 0)
        traffic.addLatecomer(dueAt: .zero)
        iterate { traffic.isCalling }
        #expect(traffic.figures.soldOut == 1 && traffic.figures.latecomers.good == 1)
        #expect(node.requests.count == 2 && traffic.figures.reads.good == 0)
    }

    @Test func aPaymentDoesNotWaitBehindOtherBuyersHolds() {
        var holds = 0
        node.answer = { [held] request in
            if request.pathText.hasSuffix("/commit") { return .answer(.ok) }
            holds += 1
            return holds <= 2 ? held : .silence
        }
        let traffic = traffic(buyers: 10)
        iterate { traffic.figures.checkouts.good == 0 }
        traffic.abandon()
        #expect(traffic.figures.checkouts.good == 1)
        #expect(traffic.figures.holds.unanswered == 8 && traffic.figures.checkouts.unanswered == 3)
    }

    @Test(arguments: [HTTPStatus.serviceUnavailable, .tooManyRequests])
    func aHoldThatIsRefusedAtThePeakIsNotRepeated(status: HTTPStatus) {
        node.answer = { _ in .answer(status) }
        let traffic = traffic(buyers: 5)
        iterate { traffic.isCalling }
        #expect(traffic.isFinished && traffic.figures.holds.refused == 5)
        #expect(node.requests.count == 5)
    }

    @Test(arguments: [HTTPStatus.accepted, .serviceUnavailable])
    func aCheckoutIncludesTheWaitForItsHoldAndARepeatedPayment(status: HTTPStatus) {
        node.answer = { [held] in $0.pathText.hasSuffix("/commit") ? .answer(status) : held }
        let traffic = traffic(buyers: 2)
        now = .zero + .seconds(3)
        iterate { traffic.isCalling }
        traffic.repeatDuePayments()
        #expect(!traffic.isCalling && !traffic.isFinished)

        node.answer = { _ in .answer(.ok) }
        now = .zero + .seconds(4)
        traffic.repeatDuePayments()
        iterate { traffic.isCalling }
        #expect(traffic.figures.payments.latency.longest == Nanoseconds(1_000_000_000))
        #expect(traffic.figures.checkouts.latency.longest == Nanoseconds(4_000_000_000))
    }
}

struct PeakReportTests {
    /// The verdict on one second with 250 holds and 100 purchases offered.
    private func verdict(
        purchases: Int = 100, times: Int = 1, _ change: (inout PeakFigures) -> Void = { _ in }
    ) -> String {
        var figures = PeakFigures()
        for _ in 0..<250 { figures.holds.record(.good, 201, .zero) }
        for _ in 0..<purchases { figures.checkouts.record(.good, 200, .zero) }
        figures.payments = figures.checkouts
        for _ in 0..<times { change(&figures) }
        let mix = PeakMix(percent: 5, wholeReadsPerSecond: 0)
        return PeakReport(mix: mix, figures: figures, span: Nanoseconds(1_000_000_000)).verdict
    }

    @Test func aPeakIsNotCarriedIfOverOnePercentOfHoldsAreRefused() {
        #expect(verdict(times: 2) { $0.holds.record(.refused, 503, .zero) } == "carried")
        #expect(verdict(times: 3) { $0.holds.record(.refused, 503, .zero) } == "holds refused")
    }

    @Test func aPeakIsNotCarriedIfOverOnePercentOfCheckoutsTakeTwoSeconds() {
        let wait = Nanoseconds(2_000_000_000)
        #expect(verdict(times: 1) { $0.checkouts.recordUnanswered(wait) } == "carried")
        #expect(verdict(times: 2) { $0.checkouts.recordUnanswered(wait) } == "checkouts too slow")
    }

    @Test func aPeakIsNotCarriedWhileABacklogGrows() {
        #expect(verdict(purchases: 95) == "carried")
        #expect(verdict(purchases: 94) == "checkouts fall behind")
    }

    @Test func aPeakIsNotCarriedIfAnAnswerIsWrong() {
        #expect(verdict { $0.reads.record(.wrong, 404, .zero) } == "wrong answers")
    }
}
