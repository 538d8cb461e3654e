import Inventory
import SaleChecks
import Testing

/// Every command of the log, used in every way, at events in every phase and setting, with buyers
/// in every role.
@Suite struct EveryCommandTests {
    @Test func everyCommandKeepsEveryPromiseInEveryState() throws {
        let stage = try Stage(level: .current)
        var violations = stage.repertoire.sale.violations
        if let flaw = stage.flaw { violations.append(Violation(.verifiable, flaw)) }
        for command in CommandName.allCases {
            var hasEffect = false
            for attempt in command.attempts {
                let round = Round(command, attempt, stage)
                violations += round.violations
                hasEffect = hasEffect || round.hasEffect
            }
            #expect(hasEffect, "\(command) was never carried out")
        }
        expectKnownFaults(violations)
    }

    /// Every violation must be a known fault, and every known fault must occur.
    private func expectKnownFaults(_ violations: [Violation]) {
        for bug in KnownBug.all {
            #expect(
                violations.contains { $0.rule == bug.rule },
                "mended: take it out of KnownBug.all. \(bug.what)")
        }
        let unknown = violations.filter { !$0.isKnown }
        for violation in unknown.prefix(20) { Issue.record("\(violation)") }
        #expect(unknown.isEmpty)
    }
}
