import Inventory
import NodeCore
import Simulation
import Testing

/// A member that isn't upgraded yet could not read the command.
@Test func anAllotmentWaitsForOlderMembers() {
    var cluster = NodeCluster(nodes: 3) { $0.featureLevel = .v7 }
    let terms = SetAllotment(event: cluster.openSale().event, name: "fans")
    #expect(cluster.answer(to: .setAllotment(terms)).summary == "membersAreOlder")
}
