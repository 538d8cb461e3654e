/// A promise that the sale is known to break. The audit doesn't report it, so that it can't hide
/// other violations. `EveryCommandTests` checks that the bug still exists. When you fix it, remove
/// it from `all`.
package struct KnownBug: Sendable {
    package var rule: Violation.Rule
    /// A description of the bug.
    package var what: String

    package static let all = [
        KnownBug(
            rule: .pricedSeats,
            what: "The log takes chosen seats without prices. Leaders propose none.")
    ]
}

extension Violation {
    /// Whether a `KnownBug` causes this violation.
    package var isKnown: Bool { KnownBug.all.contains { $0.rule == rule } }
}
