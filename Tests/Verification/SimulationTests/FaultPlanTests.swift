import Primitives
import Simulation
import Testing

/// A plan is a value, and its printed form can be read back.
@Suite struct FaultPlanTests {
    @Test func everyDrawnPlanReadsBackAsItself() throws {
        for seed in 0..<200 as Range<UInt64> {
            var random = PRNG(seed: seed)
            let nodes = [1, 3, 5][random.next(in: 0...2)]
            let plan = FaultPlan(nodes: nodes, within: .seconds(200), &random)
            #expect(try FaultPlan(parsing: "\(plan)") == plan)
            let lines = plan.faults.map { "\($0)\n" }.joined()
            #expect(try FaultPlan(parsing: lines) == plan)
        }
    }

    @Test func drawnPlansHoldEveryKindOfFault() {
        var names: Set<Substring> = []
        for seed in 0..<100 as Range<UInt64> {
            var random = PRNG(seed: seed)
            let plan = FaultPlan(nodes: 3, within: .seconds(100), &random)
            for planned in plan.faults { names.insert("\(planned.fault)".prefix { $0 != " " }) }
        }
        #expect(
            names == [
                "kill", "power", "pause", "split", "flap", "oneway", "loss", "repeat", "delay",
                "slowdisk", "stalldisk", "fulldisk", "faildisk", "failsync", "rot", "misdirect",
                "stallstore",
                "jump", "drift", "transfer", "providerdown", "providerloss",
            ])
    }

    @Test func someSeedsWipeANodeAndSomeRemoveMembers() {
        let plans = (0..<50 as Range<UInt64>).map { "\(Scenario(seed: $0).plan)" }
        #expect((1..<50).contains(plans.count { $0.contains("wipe") }))
        #expect((1..<50).contains(plans.count { $0.contains("remove") }))
        #expect(plans.allSatisfy { (try? FaultPlan(parsing: $0)).map { "\($0)" } == $0 })
    }

    /// The remaining nodes can do without them.
    @Test func onlyAMinoritysDisksAreDamaged() {
        for seed in 0..<200 as Range<UInt64> {
            var random = PRNG(seed: seed)
            let nodes = [1, 3, 5][random.next(in: 0...2)]
            let plan = FaultPlan(nodes: nodes, within: .seconds(200), &random)
            #expect(plan.damagedNodes.count <= (nodes - 1) / 2)
        }
    }

    @Test func commentsAndEmptyLinesDoNotCount() throws {
        let plan = try FaultPlan(
            parsing: """
                # a plan
                at 900 rot 2

                at 100 kill leader for 50  # the first; not the second
                """)
        #expect(
            plan.faults == [
                PlannedFault(at: Milliseconds(100), fault: .kill(.leader), span: Milliseconds(50)),
                PlannedFault(at: Milliseconds(900), fault: .rot(NodeID(2))),
            ])
    }

    @Test(arguments: [
        "kill 1", "at kill 1", "at 5 kill", "at 5 kill 0", "at 5 kill nobody", "at -5 kill 1",
        "at 5 rot leader", "at 5 split", "at 5 split 1,|2", "at 5 flap 1|2 every 0",
        "at 5 oneway 1", "at 5 power 1 operation x", "at 5 kill 1 for", "at 5 transfer now",
    ])
    func anInvalidPlanIsRefused(_ text: String) {
        #expect(throws: FaultPlanError.self) { try FaultPlan(parsing: text) }
    }
}
