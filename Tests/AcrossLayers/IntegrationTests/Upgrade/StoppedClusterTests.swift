import Foundation
import HTTPProtocol
import Primitives
import Testing

// A cluster that was stopped at a level that this version doesn't write starts with all its sales.

extension ClusterTests {
    /// Each archive has three nodes that 0.7.0 ran at its level, and that were killed with
    /// different logs. Node 1 led, and has two holds that it couldn't commit. Node 2 has every
    /// sale, and node 3 only the first half.
    @Suite struct StoppedClusterTests {
        private static let program =
            ProcessInfo.processInfo.environment["HOLDFAST_PROGRAM_OF_0_7_0"]
        private static let uncommittedSeats = ["S-B-1", "S-B-2"]

        private static func archive(of level: Int) -> KeptRelease {
            KeptRelease(name: "Stopped/level-\(level)", size: .three)
        }

        /// With node 1, the uncommitted holds take effect. Without it, they are cut from its log.
        @Test(arguments: [(3, 1), (3, 2), (10, 2), (14, 1)])
        func nodesWithDifferentLogsKeepEverySale(level: Int, first: Int) throws {
            let (files, notes) = try Self.archive(of: level).unpacked()
            let cluster = try TestCluster(files, .byOrder)
            func start(_ node: Int) throws {
                try cluster.start(
                    node, with: files.variant(of: node, settings: ["feature_level_max": ""]))
            }
            for node in [first, 3] { try start(node) }
            #expect(try cluster.awaitReady() == first)
            try cluster.expect(notes.exchanges)
            _ = try Sale(in: cluster, key: "new")
            try start(3 - first)
            try cluster.awaitReady()
            try cluster.awaitFeatureLevel(try cluster.programLevel())
            #expect(try cluster.digestsWhenEqual([1, 2, 3]).count == 1)
            for read in notes.laterExchanges {
                let map = try cluster.persist(read.call)
                let counts = map["availability"]?["counts"]
                #expect(counts?["booked"] == .integer(6), "\(map.text)")
                // The holds may have expired, but each has changed the map.
                let before = try JSONValue(parsing: Array(read.answer.utf8))["revision"]
                #expect((map["revision"] != before) == (first == 1), "\(map.text)")
            }
        }

        @Test(.enabled(if: program != nil, "only to make the archives"), arguments: [3, 10, 14])
        func keepStoppedCluster(level: Int) throws {
            // The logs name these ports, so they are below those that other tests listen on.
            let ports = (0..<7).map { UInt16(9_700 + 10 * level + $0) }
            let settings = [
                "shards": "2", "log_segment_bytes": "65536", "feature_level_max": "\(level)",
                "history_days": "36500",
            ]
            let files = try ClusterFiles(.three, settings: settings, ports: ports)
            let cluster = try TestCluster(files, .bySilence, program: try #require(Self.program))
            try cluster.initialise()
            try cluster.startProvider()
            try cluster.startAll()
            try cluster.awaitFeatureLevel(level)
            try cluster.lead(1)
            let sale = try Sale(in: cluster, startsAt: KeptSale.start)
            var orders: [String] = []
            for seat in 1...6 {
                if seat == 4 { try cluster.kill([3]) }
                orders.append(try sale.buy(with: #""seat_ids":["S-A-\#(seat)"]"#, user: "u\(seat)"))
            }
            let answers = try cluster.record(reads: orders.map { "/orders/\($0)" })
            let map = try cluster.record(reads: [
                "/events/\(sale.event)/seatmap?include=availability&consistency=linearizable"
            ])
            try cluster.pause(2)
            for seat in Self.uncommittedSeats {
                _ = try? cluster.ask(sale.hold([seat], key: seat), of: 1, timeout: .init(100))
            }
            let leader = try cluster.status(1)
            try #require(leader.durableIndex >= leader.commitIndex + 2)
            try cluster.kill([1, 2])
            try Self.archive(of: level).write(
                .init(ports: ports, exchanges: answers, laterExchanges: map, verdict: ""), files)
        }
    }
}
