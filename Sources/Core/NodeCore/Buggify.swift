import Primitives

/// Legal choices that are rarely made, to reveal code that depends on the usual ones. This is the
/// BUGGIFY of FoundationDB (Zhou et al., SIGMOD 2021, §4.2). A simulator makes a node take some of
/// these choices. A server never does.
package struct Buggify: Equatable, Sendable {
    /// Something that may be done differently than usual.
    enum Choice {
        /// Waiting commands are proposed in a later iteration.
        case proposeLater
        /// An entry has only one command.
        case batchOfOne
        /// A step applies only one entry.
        case applyOne
        /// Rows are taken before they are due.
        case takeRowsEarly
        /// Entries leave memory as soon as they may, and have to be fetched.
        case releaseEntriesEarly
        /// Past orders leave memory as soon as they may.
        case evictEarly
    }

    /// Always makes the usual choices.
    package static let off = Buggify(permille: 0, seed: 0)

    private let permille: UInt64
    private var random: PRNG

    /// - Parameter permille: how many choices in a thousand are the rare ones.
    package init(permille: Int, seed: UInt64) {
        self.permille = UInt64(permille)
        random = PRNG(seed: seed)
    }

    /// Whether any rare choices are made.
    var isOn: Bool { permille > 0 }

    /// Whether the rare choice is made this time.
    mutating func takes(_ choice: Choice) -> Bool {
        permille > 0 && random.next(below: 1_000) < permille
    }
}
