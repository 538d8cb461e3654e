import Primitives
import SystemIO
import Testing

@testable import holdfast_bench

struct CommandLineTests {
    private func sale(_ arguments: String...) throws(BenchError) -> SaleOptions {
        try SaleOptions().parse(arguments[...]).0
    }

    private func holds(_ arguments: String...) throws(BenchError) -> LoadOptions {
        try LoadOptions(kind: .holds).parse(arguments[...]).0
    }

    @Test func omittedOptionsHaveTheirDefaults() throws {
        #expect(try sale() == SaleOptions())
        #expect(try holds() == LoadOptions())
        #expect(try holds().connections == 64)
        #expect(try sale().stadium.seatCount == 82_500)
        #expect(
            ClusterNodes.local.map(\.description)
                == ["127.0.0.1:8101", "127.0.0.1:8102", "127.0.0.1:8103"])
    }

    @Test func everyOptionIsParsed() throws {
        let options = try sale(
            "--nodes", "127.0.0.1:1,[::1]:2", "--key-file=k", "--provider", "127.0.0.1:3",
            "--buyers", "7", "--think-ms", "0", "--seed=9", "--progress-file", "p",
            "--seconds-max", "60", "--small")
        #expect(options.nodes == [.ipv4(0x7F00_0001, port: 1), .ipv6(high: 0, low: 1, port: 2)])
        #expect(options.keyFile == "k" && options.progressFile == "p")
        #expect(options.provider == .ipv4(0x7F00_0001, port: 3))
        #expect(options.buyers == 7 && options.thinkMax == .zero && options.seed == 9)
        #expect(options.timeLimit == .seconds(60) && options.stadium == .small)
        let load = try holds("--connections", "8", "--count", "500", "--watch", "5,6")
        let paced = try LoadOptions(kind: .purchase).parse(
            ["--rate", "50", "--seconds", "2", "--seats", "4", "--ttl", "9"]
        ).0
        #expect(paced.kind == .purchase && paced.pace == .perSecond(50) && paced.holdsMax == 150)
        #expect(paced.seatsOnSale.seatsPerHold == 4 && paced.ttlSeconds == 9)
        let many = try holds("--event-seats", "1000", "--events", "16").seatsOnSale
        #expect(many.stadium.seatCount == 1_000 && many.eventsAtOnce == 16)
        let sellout = try LoadOptions(kind: .sellout).parse(["--seats", "10"]).0
        #expect(sellout.length == .count(8_250) && sellout.seatsOnSale.stadium == .full)
        #expect(load.watched == [ProcessNumber(5), ProcessNumber(6)])
        #expect(load.connections == 8 && load.length == .count(500) && load.holdsMax == 500)
    }

    @Test func aSmallSaleHasFewerBuyersByDefault() throws {
        #expect(try sale("--small").buyers == 24)
        #expect(try sale("--buyers", "5", "--small").buyers == 5)
    }

    @Test func theReportCanBeJSON() throws {
        #expect(try LoadOptions(kind: .holds).parse(["--json"]).1 == .json)
        #expect(try SaleOptions().parse([]).1 == .text)
    }

    @Test(arguments: [
        ["--buyers"], ["--buyers", "0"], ["--buyers", "many"], ["--nodes", ""],
        ["--nodes", "127.0.0.1"], ["--nodes", "127.0.0.1:1,"], ["--nope"], ["stray"],
        ["--small=yes"], ["--provider", "127.0.0.1:1,127.0.0.1:2"], ["--seed", "-1"],
    ])
    func aUsageErrorNamesTheOption(arguments: [String]) {
        #expect {
            try SaleOptions().parse(arguments[...])
        } throws: { error in
            guard case .usage(let reason) = error as? BenchError else { return false }
            let option = arguments[0].split(separator: "=")[0]
            return reason.contains(option)
        }
    }

    @Test func aTimedRunKeepsSeatsReadyForItsWarmUpToo() throws {
        #expect(try holds("--seconds", "3").holdsMax == 4 * LoadOptions.holdsPerSecondMax)
    }
}
