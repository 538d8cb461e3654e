import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// Every combination of clocks, judged by the true time.
@Suite struct MajorityTimeTests {
    enum Kind: CaseIterable {
        case right
        /// An hour ahead, and running at twice the speed.
        case fast
        /// 15 s behind, and running at half the speed.
        case slow
        /// Right, but its frames take 12 s, or up to 1.5 s more.
        case late
        case silent

        /// How far such a clock has moved, so many milliseconds after its fault began.
        func progress(after span: Int64) -> Int64 {
            switch self {
            case .fast: 2 * span
            case .slow: span / 2
            case .right, .late, .silent: span
            }
        }

        var error: Milliseconds {
            switch self {
            case .fast: .seconds(3_600)
            case .slow: .seconds(-15)
            case .right, .late, .silent: .zero
            }
        }

        func reading(after span: Int64) -> ClockReading? {
            let time = MajorityTimeTests.start + error + Milliseconds(progress(after: span))
            let delay = Milliseconds(self == .late ? -12_000 - span % 1_500 : 0)
            return self == .silent ? nil : ClockReading(shown: time + delay, atMost: time)
        }
    }

    private static let start = NodeCluster.epoch

    private static func combinations(of count: Int) -> [[Kind]] {
        (0..<count).reduce([[]]) { shorter, _ in
            shorter.flatMap { kinds in Kind.allCases.map { kinds + [$0] } }
        }
    }

    /// The stamps of node 1 every 250 ms, for five seconds. Nil while it may not stamp.
    private static func stamps(_ kinds: [Kind]) throws -> [WallTime?] {
        let voterSets = try VoterSets(voters: (1...kinds.count).map { NodeID(UInt16($0)) })
        var majority = MajorityTime()
        var clock = LogClock(start, at: .zero)
        return stride(from: 0 as Int64, through: 5_000, by: 250).map { span in
            let now = MonotonicTime.zero + Milliseconds(kinds[0].progress(after: span))
            let bounds = majority.bounds(among: voterSets, stamp: clock.stamp(at: now)) {
                kinds[Int($0.rawValue) - 1].reading(after: span)
            }
            guard let bounds else { return nil }
            clock.confirm(bounds, at: now)
            return clock.stamp(at: now)
        }
    }

    @Test(arguments: [3, 5])
    func onlyAMajorityOfFastClocksMovesTheLogAhead(nodes: Int) throws {
        let trueEnd = Self.start + .seconds(5)
        for kinds in Self.combinations(of: nodes) {
            func areMost(_ some: Kind...) -> Bool { kinds.count(where: some.contains) * 2 > nodes }
            let stamps = try Self.stamps(kinds).compactMap(\.self)
            #expect(stamps.isEmpty == areMost(.silent), "\(kinds)")
            #expect(stamps == stamps.sorted(), "\(kinds)")
            let end = stamps.last ?? Self.start
            #expect((end > trueEnd + Milliseconds(250)) == areMost(.fast), "\(kinds)")
            #expect(end >= trueEnd || !areMost(.right, .fast), "\(kinds)")
            let countsSlowSeconds = end >= Self.start + .seconds(2)
            #expect(countsSlowSeconds || !areMost(.right, .fast, .slow), "\(kinds)")
        }
    }

    /// The first kind is the leader's. A late or silent node isn't part of the majority.
    /// Node 1 leads, and both of its clocks run twice as fast as they should. Node 2 is set back
    /// and forward again and again, and stays behind. Node 3 is right.
    @Test func clockThatJumpsToAndFroDoesNotLetAFastLeaderRunAhead() throws {
        let voterSets = try VoterSets(voters: (1...3).map { NodeID($0) })
        var (majority, clock) = (MajorityTime(), LogClock(Self.start, at: .zero))
        for span in stride(from: 0 as Int64, through: 20_000, by: 100) {
            let now = MonotonicTime.zero + Milliseconds(2 * span)
            let offsets = [span, span.isMultiple(of: 200) ? -3_600_000 : -12_000, 0]
            let bounds = majority.bounds(among: voterSets, stamp: clock.stamp(at: now)) {
                let shown = Self.start + Milliseconds(span + offsets[Int($0.rawValue) - 1])
                return ClockReading(shown: shown, atMost: shown)
            }
            clock.confirm(try #require(bounds), at: now)
            try #require(clock.stamp(at: now) <= Self.start + Milliseconds(span + 500))
        }
    }

    @Test(arguments: combinations(of: 3))
    func noWrongClockKeepsAConnectedMajorityFromSelling(_ kinds: [Kind]) throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        for (id, kind) in zip([leader] + cluster.ids.filter { $0 != leader }, kinds) {
            cluster[id].skew = kind.error
            if kind == .late { cluster[id].frameDelayNanoseconds = 12_000_000_000 }
            if kind == .silent { cluster.isolate(id) }
        }
        cluster.run(for: .seconds(3))
        let answer = cluster.answer(to: sale.hold([0], key: "k", number: 1), within: .seconds(1))
        let connected = kinds.count { $0 != .late && $0 != .silent }
        #expect((answer?.hold != nil) == (connected >= 2))
        #expect(cluster.safety.violations == [])
    }
}
