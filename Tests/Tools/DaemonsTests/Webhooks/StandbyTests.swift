import API
import Primitives
import Testing

@testable import Daemons

/// The rules of `--standby`, on simulated machines.
struct StandbyTests {
    private var site = SimulatedSenders(seed: 1)

    /// Machine 0 sends, and the others stand by.
    private mutating func beginSale() {
        site.sell(10)
        site.launch(0, 1, 2)
        site.run(seconds: 60) { $0.sell() }
    }

    @Test mutating func onlyOneStandbySendsEvenIfTheBoardIsEmptied() {
        beginSale()
        site.board = []
        site.run(seconds: 60)
        #expect(site.senders == [0] && site.missing == [] && site.repeatCount == 0)
    }

    @Test mutating func successorBeginsWithinAMinuteAndRepeatsLittle() {
        beginSale()
        site.crash(0)
        site.run(seconds: 35) { $0.sell() }
        #expect(site.senders == [1])
        site.launch(0)
        site.run(seconds: 60)
        #expect(site.senders == [1] && site.missing == [] && site.repeatCount <= 12)
    }

    @Test mutating func senderThatCannotReachTheReceiverIsRelieved() {
        beginSale()
        site.machines[0].reachesReceiver = false
        site.sell(5)
        site.run(seconds: 50)
        #expect(site.senders == [1] && site.missing == [])
        #expect(site.machines[0].dispatcher?.incident == nil)
    }

    @Test mutating func receiverThatNobodyReachesIsAnIncident() {
        beginSale()
        for index in 0..<3 { site.machines[index].reachesReceiver = false }
        site.sell()
        site.run(seconds: 120)
        #expect(site.machines.contains { $0.dispatcher?.incident != nil })
    }

    @Test mutating func fromLatestCountsOnlyForTheFirstSender() {
        site.start = .latest
        beginSale()
        for index in 0..<3 { site.crash(index) }
        site.sell(20)
        // The new machine finds neither a file nor a report, until an old machine is back.
        site.board = []
        site.machines[2].file = nil
        site.launch(2)
        site.run(seconds: 30) { $0.sell() }
        site.launch(1)
        site.run(seconds: 90)
        #expect(site.missing == Array(0...10))
    }

    @Test mutating func latecomerDoesNotSkipAFirstChangeThatKeepsFailing() {
        site.statuses = [500]
        site.sell(5)
        site.launch(1)
        site.run(seconds: 20)
        site.start = .latest
        site.launch(0)
        site.run(seconds: 20)
        site.crash(1)
        site.statuses = [200]
        site.run(seconds: 60)
        #expect(site.missing == [])
    }

    @Test mutating func a410StopsAllSendersUntilTheyRestart() {
        beginSale()
        site.statuses = [410]
        site.sell()
        site.run(seconds: 10)
        #expect(site.machines.dropFirst().allSatisfy { $0.ending == .stopped(by: "0-0") })
        site.statuses = [200]
        site.launch(0, 1, 2)
        site.run(seconds: 30)
        #expect(site.senders == [0] && site.missing == [])
    }

    @Test mutating func restoreStopsAllSendersEvenIfOneHasNoCursor() {
        site.continuesAfterRestore = false
        beginSale()
        for index in 0..<3 { site.crash(index) }
        site.restore(keeping: 50)
        site.sell(5)
        site.machines[0].file = nil
        site.launch(0, 1, 2)
        site.run(seconds: 30)
        #expect(site.machines.allSatisfy { $0.ending != nil } && site.missing == Array(50..<55))
    }

    @Test mutating func sendersThatContinueAfterARestoreAnnounceItAndKeepTheirBacklog() {
        beginSale()
        site.statuses = [500]
        site.run(seconds: 10) { $0.sell() }
        site.restore(keeping: site.feed.count - 3)
        site.statuses = [200]
        site.run(seconds: 90)
        #expect(site.restoreMessageCount > 0 && site.missing == [] && site.senders.count == 1)
    }

    @Test func reportsForAnotherReceiverAreIgnored() {
        let other = StandbyReport(
            name: "a", receiver: "other", state: .sending, cursor: "msg_1", start: nil)
        let election = Election(name: "b", receiver: "r", startedAt: .zero)
        #expect(election.peers(among: [other], cursor: .oldest) == [])
        #expect(ChangeCursor.oldest.candidates(in: [other], for: "r") == [])
        #expect(ChangeCursor.oldest.candidates(in: [other], for: "other") == [.first("msg_1")])
    }

    @Test(arguments: 1...UInt64(36))
    func noFaultsMakeStandbysSkipOrReorderAChange(seed: UInt64) {
        var site = SimulatedSenders(seed: seed)
        site.atOnce = [1, 3, 16][Int(seed % 3)]
        site.start = seed % 4 == 0 ? .latest : .oldest
        site.statuses = Array(repeating: 200, count: 80) + Array(repeating: 500, count: 12) + [410]
        site.run(seconds: 400) { $0.misbehave() }
        site.statuses = [200]
        for index in 0..<3 {
            site.machines[index].reachesBoard = true
            site.machines[index].reachesReceiver = true
        }
        let restart = { (site: inout SimulatedSenders) in
            for index in 0..<3 where site.machines[index].dispatcher == nil { site.launch(index) }
        }
        site.run(seconds: 300, restart)
        let starts = site.machines.map { site.parts(of: $0.file?.start)?.count ?? 0 }
        #expect(site.missing.allSatisfy { $0 < starts.min() ?? 0 })
        #expect(site.senders.count == 1 && !site.accepted.isEmpty)
    }
}

extension SimulatedSenders {
    fileprivate mutating func misbehave() {
        if oneIn(4) { sell() }
        if oneIn(60) { board = [] }
        if oneIn(400) { restore(keeping: max(0, feed.count - random.next(in: 0...20))) }
        let index = random.next(in: 0...2)
        if machines[index].dispatcher == nil, oneIn(8) {
            // A new machine has replaced it.
            if oneIn(5) { machines[index].file = nil }
            launch(index)
        }
        if oneIn(70) { crash(index) }
        if oneIn(150) { machines[index].dispatcher?.end(.leaving) }
        // A sender that doesn't reach the board goes on, so then there are two.
        if oneIn(machines[index].reachesBoard ? 60 : 30) { machines[index].reachesBoard.toggle() }
        if oneIn(machines[index].reachesReceiver ? 90 : 20) {
            machines[index].reachesReceiver.toggle()
        }
    }
}
