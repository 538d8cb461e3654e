import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Organizer

/// Each show has one order in the backup, and the second show is over at the restore.
struct EventErrorTests {
    private let theatre: Theatre
    private let kept: LogIndex
    private var coming: String { theatre.shows[0] }
    private var past: String { theatre.shows[1] }

    init() throws {
        theatre = try Theatre(isLastNight: true)
        for show in theatre.shows { try theatre.sell(["S-A-1"], at: show, by: .shopsCard) }
        kept = theatre.node.lastIndex
    }

    private func loseAnOrder(of shows: [String], retirement: Retirement? = nil) throws {
        for show in shows { try theatre.sell(["S-A-2"], at: show, by: .shopsCard) }
        try theatre.readChanges()
        try theatre.restore(through: kept, retirement: retirement)
    }

    /// Repairs with `--unlock`, and returns the lines that were left.
    private func repair(failing fails: @escaping (String) -> Bool = { _ in false }) throws
        -> (lines: [Comparison.Line], summary: String)
    {
        let link = RepairLink(theatre)
        link.fails = fails
        var repair = try theatre.beginRepair(over: link)
        let comparison = try repair.run(unlocksAfterFailure: true)
        return (comparison.lines, try repair.finish(comparison, keepsPaused: [], unlocks: true))
    }

    /// The shop reads, so this throws while the cluster is locked.
    private func state(of show: String) throws -> String {
        let orders = try theatre.read("/events/\(show)/orders", as: MemoryNode.shop).list("data")
        return "\(try theatre.read("/events/\(show)").string("status")), \(orders.count) orders"
    }

    @Test func lostOrderOfAShowThatIsOverIsBookedAgain() throws {
        try loseAnOrder(of: theatre.shows)
        #expect(try repair().lines.map(\.advice) == [])
        #expect(try state(of: past) == "on_sale, 2 orders")
    }

    @Test func archivedShowWithoutLostOrdersNeedsNoLine() throws {
        try loseAnOrder(of: [coming], retirement: .archived)
        #expect(try repair().lines.map(\.advice) == [])
        #expect(try state(of: coming) == "on_sale, 2 orders")
    }

    /// The shop has kept its changes for longer than the cluster keeps its shows.
    @Test func forgottenShowIsNotTakenForALostOne() throws {
        try theatre.readChanges()
        theatre.node.skip(.seconds(8 * 86_400))
        try theatre.sell(["S-A-3"], at: coming, by: .cash)
        theatre.node.settle()
        let kept = theatre.node.lastIndex
        try theatre.sell(["S-A-2"], at: coming, by: .cash)
        try theatre.readChanges()
        try theatre.restore(through: kept, retirement: .forgotten)
        #expect(throws: Failure.self) { try theatre.read("/events/\(past)", as: theatre.repairKey) }
        #expect(try repair().lines.map(\.advice) == [])
        #expect(try state(of: coming) == "on_sale, 3 orders")
    }

    @Test func lostOrderOfAnArchivedShowGetsALine() throws {
        try loseAnOrder(of: theatre.shows, retirement: .archived)
        #expect(try repair().lines.map(\.advice).map { $0.contains("is archived") } == [true])
        #expect(try state(of: coming) == "on_sale, 2 orders")
    }

    /// The old order's steps stop at its exchange, so nothing else would tell of its cancellation.
    @Test func exchangeIntoAnArchivedShowGetsALineForTheOldOrder() throws {
        let old = try #require(try theatre.sell(["S-A-3", "S-A-4"], at: coming, by: .card))
        let fields = "\(person("ann")),\(exchange("S-A-3", of: old))"
        try #require(try theatre.sell(["S-A-3"], at: past, by: .card, fields) != nil)
        theatre.node.settle()
        try theatre.ask("POST /orders/\(old.string("order_id"))/cancel")
        try loseAnOrder(of: [], retirement: .archived)
        let lines = try repair().lines.filter { $0.order?.event == coming }
        #expect(lines.contains { $0.advice.contains("ended with no seats") })
    }

    /// An archived show can't be cancelled, but its orders can.
    @Test func lostCancellationOfAnArchivedShowMakesItsRefundsDue() throws {
        try theatre.ask("PATCH /events/\(past)", #""status":"cancelled""#)
        theatre.node.settle()
        try loseAnOrder(of: [], retirement: .archived)
        #expect(try repair().lines.map(\.advice) == [])
        #expect(try theatre.owed().map { $0.number("amount") } == [3_000])
    }

    @Test(
        arguments: [
            "GET /events/ID/payments", "GET /events/ID/log", "PUT /events/ID/allotments",
            "POST /events/ID/blocks", "POST /events/ID/reservations", "PATCH /events/ID",
        ], [0, 1])
    func errorAboutOneShowNamesItAndLeavesItPaused(call: String, number: Int) throws {
        let (broken, other) = (theatre.shows[number], theatre.shows[1 - number])
        try loseAnOrder(of: theatre.shows)
        let (lines, summary) = try repair { $0.hasPrefix(call.replacing("ID", with: broken)) }
        #expect(lines.contains { $0.id == broken && $0.advice.contains("The disk has failed") })
        #expect(!lines.contains { $0.advice.contains("create this event") })
        #expect(
            summary.split(separator: "\n").contains { $0.contains(broken) && $0.contains("paused") }
        )
        #expect(try state(of: broken) == "paused, 1 orders")
        #expect(try state(of: other) == "on_sale, 2 orders")
    }

    @Test func errorWhileFinishingKeepsTheLockUnlessItIsToEnd() throws {
        try loseAnOrder(of: [])
        let link = RepairLink(theatre)
        link.fails = { $0 == "PATCH /events/\(past)" }
        var repair = try theatre.beginRepair(over: link)
        let comparison = try repair.run()
        let error = #expect(throws: CommandError.self) {
            try repair.finish(comparison, keepsPaused: [], unlocks: false)
        }
        #expect(error?.reason.contains(past) == true)
        #expect(throws: Failure.self) { try state(of: coming) }
        _ = try repair.finish(comparison, keepsPaused: [], unlocks: true)
        #expect(try theatre.shows.map(state) == ["on_sale, 1 orders", "paused, 1 orders"])
    }

    @Test func unlockEndsTheLockEvenIfTheFeedFails() throws {
        try loseAnOrder(of: theatre.shows)
        #expect(throws: CommandError.self) { try repair { $0.hasPrefix("GET /changes") } }
        #expect(try theatre.shows.map(state) == ["paused, 1 orders", "paused, 1 orders"])
    }
}
