import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

struct SaleTests {
    private let loop: EventLoop
    private let stadium = Stadium(sections: 3, rowsPerSection: 4, seatsPerRow: 10)
    private let ttl = Milliseconds(300)

    init() throws { loop = try EventLoop(wakeup: Wakeup()) }

    /// Sells out the stadium on the model cluster and returns the report.
    private func sell(
        _ faults: ModelCluster.Faults, defect: ModelInventory.Defect? = nil,
        limit: Milliseconds = .seconds(60), progressFile: String? = nil
    ) throws -> (report: SaleReport, model: ModelInventory) {
        let cluster = try ModelCluster(
            loop, stadium: stadium, ttl: ttl, faults, defect: defect)
        var options = SaleOptions()
        options.provider = cluster.provider
        options.stadium = stadium
        options.buyers = 12
        options.thinkMax = Milliseconds(5)
        options.holdTTL = ttl
        options.timeLimit = limit
        options.refundTimeout = Milliseconds(100)
        options.progressFile = progressFile
        let driver = try Driver(at: cluster.nodes)
        let door = DirectVisitorSource(options, run: driver.name)
        let report = try SaleFixture(driver, options).sell(at: driver.nodes, to: door)
        return (report, cluster.inventory)
    }

    @Test(arguments: [ModelCluster.Faults.none, .many])
    func everySeatIsSoldOnceAndEveryPromiseIsKept(faults: ModelCluster.Faults) throws {
        let (report, model) = try sell(faults)
        #expect(report.isClean, "\(report.findings.text)")
        #expect(report.figures.seatsBooked == stadium.seatCount)
        #expect(report.audit.seatsBooked == stadium.seatCount)
        #expect(report.audit.ordersConfirmed == model.orders.count { $0.status == "confirmed" })
        #expect(report.audit.ordersCancelled == model.orders.count { $0.status == "cancelled" })
        #expect(report.audit.charges == model.charges.count - 1, "those of this sale")
        #expect(report.audit.amountKept == report.audit.amountOfOrders)
        #expect(
            report.audit.amountOfOrders
                == (0..<stadium.seatCount).reduce(0) { $0 + stadium.price(of: SeatNumber($1)) })
        #expect(report.figures.holdsAccepted >= model.orders.count)
        switch faults {
        case .none: #expect(report.tally == CallTally())
        case .many:
            #expect(report.tally.redirected > 0 && report.tally.lost > 0)
            #expect(report.tally.unavailable > 0 && report.tally.outcomeUnknown > 0)
        }
    }

    @Test func theTextAndJSONReportsAgree() throws {
        let (report, _) = try sell(.none)
        let json = try JSONValue(parsing: Array(report.json.utf8))
        #expect(json["event_id"]?.text == "evt_1")
        #expect(json["seats"]?.integer == 120 && json["seats_sold"]?.integer == 120)
        #expect(json["findings"]?.integer == 0 && json["off"] == .array([]))
        #expect(json["holds_accepted"]?.integer == Int64(report.figures.holdsAccepted))
        #expect(report.text.contains("sold             120 of 120 seats"))
        #expect(report.text.contains("120 seats booked"))
        #expect(!report.text.contains("OFF"))
    }

    @Test(arguments: [
        (ModelInventory.Defect.losesAnOrder, "an acknowledged order is missing"),
        (.chargesWithoutAnOrder, "money was kept without an order"),
        (.keepsARefund, "a charge differs from its order"),
        (.forgetsToBook, "a seat map and the orders differ"),
        (.sellsASeatTwice, "a seat was sold twice"),
    ])
    func aBrokenPromiseIsFound(defect: ModelInventory.Defect, title: String) throws {
        let (report, model) = try sell(.none, defect: defect)
        try #require(model.defect == nil, "the sale never met the defect")
        #expect(!report.isClean)
        #expect(report.findings.kinds.contains { $0.title == title }, "\(report.findings.text)")
        #expect(report.text.contains("OFF: \(title)"))
    }

    @Test func aSaleThatTimesOutIsReported() throws {
        let (report, _) = try sell(.none, limit: Milliseconds(40))
        #expect(!report.isClean)
        #expect(report.figures.seatsBooked < stadium.seatCount)
        #expect(report.findings.kinds.first?.title == "the sale did not finish in time")
    }

    @Test func theProgressFileEndsAtAThousand() throws {
        let folder = try TemporaryDirectory()
        let path = folder.file("progress")
        _ = try sell(.none, progressFile: path)
        #expect(try readFile(path) == Array("1000\n".utf8))
    }
}
