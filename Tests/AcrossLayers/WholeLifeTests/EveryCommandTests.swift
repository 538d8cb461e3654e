import Inventory
import SaleChecks
import Testing

/// Every command of the log, used in every way, at events in every phase and setting, with buyers
/// in every role.
@Suite struct EveryCommandTests {
    /// Runs at the current level, and at the last one before most rules changed.
    @Test(arguments: [FeatureLevel.v8, .current])
    func everyCommandKeepsEveryPromiseInEveryState(level: FeatureLevel) throws {
        let stage = try Stage(level: level)
        var violations = stage.repertoire.sale.violations
        if let flaw = stage.flaw { violations.append(Violation(.verifiable, flaw)) }
        for command in CommandName.allCases where command.isKnown(at: level) {
            var hasEffect = false
            for attempt in command.attempts {
                let round = Round(command, attempt, stage)
                violations += round.violations
                hasEffect = hasEffect || round.hasEffect
            }
            #expect(hasEffect, "\(command) was never carried out")
        }
        expectKnownFaults(violations, at: level)
    }

    /// Every violation must be a known fault, and every known fault must occur.
    private func expectKnownFaults(_ violations: [Violation], at level: FeatureLevel) {
        var unknown = violations
        for fault in KnownBug.all where fault.isPresent(at: level) {
            let count = unknown.count
            unknown.removeAll { fault.explains($0, at: level) }
            #expect(unknown.count < count, "mended: take it out of KnownFault.all. \(fault.what)")
        }
        for violation in unknown.prefix(20) { Issue.record("\(violation)") }
        #expect(unknown.isEmpty)
    }
}
