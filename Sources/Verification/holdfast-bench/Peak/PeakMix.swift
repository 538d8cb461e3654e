/// The load that Holdfast is designed for, or a share of it. 100,000 people each send a request
/// every five seconds. These 20,000 requests a second are 5,000 holds, 2,000 payments and 13,000
/// reads.
struct PeakMix: Hashable, Sendable {
    var percent = 100
    /// The reads a second of the whole load.
    var wholeReadsPerSecond = 13_000

    var holdsPerSecond: Int { 5_000 * percent / 100 }
    var purchasesPerSecond: Int { holdsPerSecond * 2 / 5 }
    var readsPerSecond: Int { wholeReadsPerSecond * percent / 100 }

    /// Two of five buyers pay. The others abandon their holds.
    static func pays(buyer: Int) -> Bool { buyer % 5 % 2 == 1 }
}
