/// The load that Holdfast is designed for, or a share of it. 100,000 people each send a request
/// every five seconds. These 20,000 requests a second are 5,000 holds, 2,000 payments and 13,000
/// reads.
struct PeakMix: Hashable, Sendable {
    var percent = 100
    /// Divides every rate, for a leader that runs this many times slower.
    var slowdown = 1
    /// The reads a second of the whole load.
    var wholeReadsPerSecond = 13_000
    /// The people who have the map open. Their requests replace the half of the reads that is maps.
    var visitors = 0
    var isPaid = true
    /// Whether latecomers ask for the seats of a second hall, which is too small for them.
    var sellsOut = false

    var holdsPerSecond: Int { max(share(of: 5_000), 1) }
    var purchasesPerSecond: Int { isPaid ? holdsPerSecond * 2 / 5 : 0 }
    var readsPerSecond: Int { share(of: wholeReadsPerSecond) / (visitors > 0 ? 2 : 1) }
    var latecomersPerSecond: Int { sellsOut ? holdsPerSecond / 10 : 0 }

    /// Two of five buyers pay. The others abandon their holds.
    func pays(buyer: Int) -> Bool { isPaid && buyer % 5 % 2 == 1 }

    private func share(of whole: Int) -> Int { whole * percent / 100 / slowdown }
}
