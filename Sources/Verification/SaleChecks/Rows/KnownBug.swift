package import Inventory

/// A known bug: a promise that the sale breaks, at least below some feature level. The audit
/// doesn't report it, so it can't hide other violations. The lifecycle tests check that the bug
/// still exists. When you fix it, remove its entry or record the level of the fix.
package struct KnownFault: Sendable {
    package var rule: Violation.Rule
    /// A description of the fault.
    package var what: String
    /// Prefixes of the violations' texts. If empty, any violation of the rule matches.
    package var places: [String]
    /// A suffix of the violations' texts, for faults that share a rule and prefixes.
    package var ending: String
    /// The promise is kept from this level on. Nil if the fault isn't fixed.
    package var fixedAt: FeatureLevel?

    init(
        _ rule: Violation.Rule, _ what: String, at prefixes: [String] = [], ending: String = "",
        fixedAt level: FeatureLevel? = nil
    ) {
        self.rule = rule
        self.what = what
        self.places = prefixes
        self.ending = ending
        fixedAt = level
    }

    package static let all: [KnownFault] = [
        KnownFault(
            .feedStays, "Changes go with their orders.", at: ["purgeEvent"], fixedAt: .ninth),
        KnownFault(
            .pricedSeats,
            "The log takes chosen seats without prices. Leaders propose none."),
        KnownFault(
            .keysRemembered, "A seller's hold is another one once it has other seats.",
            at: ["amendHold"], fixedAt: .ninth),
        KnownFault(
            .onceIsEnough, "A seat that was added can't be given back twice.", at: ["amendHold"],
            fixedAt: .ninth),
        KnownFault(
            .closedToAll, "A waiting room admits people to a sale that is closed.",
            fixedAt: .ninth),
        KnownFault(
            .trueRefusal, "Presales and exchanges need a turn.", at: ["hold"],
            ending: "needs no turn", fixedAt: .ninth),
        KnownFault(
            .trueRefusal, "Seats that go back count against the limit of a new hold.", at: ["hold"],
            ending: "seats", fixedAt: .ninth),
        KnownFault(
            .trueRefusal, "Seats that go back count against the limit of late money.",
            at: ["observePayment"], fixedAt: .ninth),
        KnownFault(
            .trueRefusal, "Seats that go back count against the limit of a hold that grows.",
            at: ["amendHold"], fixedAt: .ninth),
        KnownFault(
            .asAsked, "What differs in its bytes alone is not stored.", fixedAt: .ninth),
        KnownFault(
            .lastWordEnds, "An exchange paid by invoice stays pending.", fixedAt: .ninth),
    ]

    /// Whether entries of this level break the promise.
    package func isPresent(at level: FeatureLevel) -> Bool {
        fixedAt.map { level < $0 } ?? true
    }

    /// Whether this fault causes the violation.
    package func explains(_ violation: Violation, at level: FeatureLevel) -> Bool {
        rule == violation.rule && isPresent(at: level) && violation.what.hasSuffix(ending)
            && (places.isEmpty || places.contains { violation.what.hasPrefix($0) })
    }
}
