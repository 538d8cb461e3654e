package import Inventory

/// A known bug: a promise that the sale breaks, at least below some feature level (a version of the
/// rules). Old log entries are still applied by their old rules, so a fixed bug stays in this list.
/// The audit doesn't report it, so it can't hide other violations. The lifecycle tests check that
/// the bug still exists. When you fix it, remove it from `all`, or record the level of the fix.
package struct KnownBug: Sendable {
    package var rule: Violation.Rule
    /// A description of the bug.
    package var what: String
    /// Prefixes of the violations' texts. If empty, any violation of the rule matches.
    package var prefixes: [String]
    /// A suffix of the violations' texts, for bugs that share a rule and prefixes.
    package var ending: String
    /// The promise is kept from this level on. Nil if the bug isn't fixed.
    package var fixedAt: FeatureLevel?

    init(
        _ rule: Violation.Rule, _ what: String, at prefixes: [String] = [], ending: String = "",
        fixedAt level: FeatureLevel? = nil
    ) {
        self.rule = rule
        self.what = what
        self.prefixes = prefixes
        self.ending = ending
        fixedAt = level
    }

    package static let all: [KnownBug] = [
        KnownBug(
            .feedStays, "Changes go with their orders.", at: ["purgeEvent"], fixedAt: .v9),
        KnownBug(
            .pricedSeats,
            "The log takes chosen seats without prices. Leaders propose none."),
        KnownBug(
            .keysRemembered, "A seller's hold is another one once it has other seats.",
            at: ["amendHold"], fixedAt: .v9),
        KnownBug(
            .onceIsEnough, "A seat that was added can't be given back twice.", at: ["amendHold"],
            fixedAt: .v9),
        KnownBug(
            .closedToAll, "A waiting room admits people to a sale that is closed.",
            fixedAt: .v9),
        KnownBug(
            .trueRefusal, "Presales and exchanges need a turn.", at: ["hold"],
            ending: "needs no turn", fixedAt: .v9),
        KnownBug(
            .trueRefusal, "Seats that go back count against the limit of a new hold.", at: ["hold"],
            ending: "seats", fixedAt: .v9),
        KnownBug(
            .trueRefusal, "Seats that go back count against the limit of late money.",
            at: ["observePayment"], fixedAt: .v9),
        KnownBug(
            .trueRefusal, "Seats that go back count against the limit of a hold that grows.",
            at: ["amendHold"], fixedAt: .v9),
        KnownBug(
            .asAsked, "What differs in its bytes alone is not stored.", fixedAt: .v9),
        KnownBug(
            .lastWordEnds, "An exchange paid by invoice stays pending.", fixedAt: .v9),
    ]

    /// Whether entries of this level break the promise.
    package func isPresent(at level: FeatureLevel) -> Bool {
        fixedAt.map { level < $0 } ?? true
    }

    /// Whether this bug causes the violation.
    package func explains(_ violation: Violation, at level: FeatureLevel) -> Bool {
        rule == violation.rule && isPresent(at: level) && violation.what.hasSuffix(ending)
            && (prefixes.isEmpty || prefixes.contains { violation.what.hasPrefix($0) })
    }
}
