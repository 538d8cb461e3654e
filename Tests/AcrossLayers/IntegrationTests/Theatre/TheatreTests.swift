import Foundation
import Testing

// Simulates a theatre's years, to find failures that need an old cluster or many features at once.
// `scripts/soak decade` runs ten years, and an ordinary test run one short year.

extension ClusterTests {
    @Suite struct TheatreTests {
        private static let environment = ProcessInfo.processInfo.environment

        /// The log is cut as early as possible, and with few shards each purges a lot.
        private static let settings = [
            "shards": "2", "log_segment_bytes": "65536", "log_retention_seconds": "0",
        ]

        @Test func theatreRunsForAYear() throws {
            try withTheatre(program: Program.holdfast, seed: 1) { theatre in
                try theatre.live(Theatre.Year(shows: 12, actsPerShow: 5, moves: true))
            }
        }

        /// - `HOLDFAST_THEATRE_YEARS`: how many, with `HOLDFAST_THEATRE_SHOWS` each.
        /// - `HOLDFAST_THEATRE_RELEASES`: programs with which it begins, the oldest first. Each
        ///   has a year, and is then stopped and upgraded.
        @Test(
            .enabled(if: environment["HOLDFAST_THEATRE_YEARS"] != nil, "scripts/soak decade asks"))
        func theatreRunsForManyYears() throws {
            func number(_ name: String) throws -> Int {
                try #require(Self.environment[name].flatMap { Int($0) }, "\(name)")
            }
            let years = try number("HOLDFAST_THEATRE_YEARS")
            let shows = try number("HOLDFAST_THEATRE_SHOWS")
            let releases = (Self.environment["HOLDFAST_THEATRE_RELEASES"] ?? "")
                .split(separator: ":").map(String.init)
            let programs = releases + [Program.holdfast]
            let versions: [Theatre.Version] =
                releases.isEmpty ? [.today] : [.first, .second, .today]
            let seed = UInt64(try number("HOLDFAST_THEATRE_SEED"))
            try withTheatre(program: programs[0], seed: seed) { theatre in
                for number in 0..<years {
                    let program = programs[min(number, programs.count - 1)]
                    if theatre.cluster.program != program { try theatre.upgrade(to: program) }
                    let year = Theatre.Year(
                        shows: shows, program: versions[min(number, versions.count - 1)],
                        moves: program == Program.holdfast && number % 3 == 2)
                    let begin = Date()
                    try theatre.live(year)
                    let seconds = Int(Date().timeIntervalSince(begin))
                    print("year \(number + 1) in \(seconds) s, so far \(theatre.tally)")
                }
            }
        }

        private func withTheatre(
            program: String, seed: UInt64, _ body: (Theatre) throws -> Void
        ) throws {
            var settings = Succession.late.settings.merging(Self.settings) { $1 }
            // The first release doesn't know these settings.
            if program != Program.holdfast {
                (settings["shutdown_delay_ms"], settings["disconnect_timeout_ms"]) = ("", "")
            }
            let files = try ClusterFiles(.three, settings: settings)
            let cluster = try TestCluster(files, .late, program: program)
            NodeLogs.current.show(.files(cluster.nodes.map(files.log)))
            try cluster.initialise()
            try cluster.startProvider(of: Program.holdfast)
            try cluster.startAll()
            try body(Theatre(in: cluster, seed: seed))
            NodeLogs.current.show(.none)
        }
    }
}
