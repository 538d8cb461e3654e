import NodeDirectory
import NodeCore
import Primitives
import Raft
import Testing
import Wire

@testable import NodeRuntime

@Suite struct MemberAddressesTests {
    /// A member may connect from an address where it does not listen, so replying is not enough.
    @Test func aJoiningNodeDialsTheConfiguredMembers() throws {
        let addresses = MemberAddresses(try sampleConfiguration())
        let targets = addresses.targets(of: .unknown)
        #expect(targets.map(\.node) == [NodeID(1), NodeID(3)])
        #expect(targets.map(\.strings) == [["a:9101"], ["c:9103"]])
    }

    /// The node may lead one day, and must then write the members' addresses for the others.
    @Test func aReinitialisedNodeStillKnowsTheMembersAddresses() throws {
        let configuration = try sampleConfiguration()
        let identity = DirectoryIdentity(
            node: NodeIdentity(
                cluster: configuration.clusterID, group: .first, node: configuration.nodeID,
                incarnation: Incarnation(5)),
            bootstrap: .none, shardCount: configuration.shardCount)
        let raft = identity.adapt(configuration.core).raft
        #expect(raft.bootstrap == .unknown)
        #expect(raft.contacts[NodeID(3)]?.raftAddress == "c:9103")
    }

    /// If all members have moved, no leader can be elected to log their new addresses.
    @Test func configuredAddressesAreTriedAfterLoggedOnes() throws {
        let addresses = MemberAddresses(try sampleConfiguration())
        let moved = Contact(raftAddress: "elsewhere:9101", httpURL: "http://elsewhere:8101")
        let same = Contact(raftAddress: "c:9103", httpURL: "http://c:8103")
        let targets = addresses.targets(
            of: try .bootstrap([NodeID(1): moved, NodeID(2): moved, NodeID(3): same]))
        #expect(targets.map(\.strings) == [["elsewhere:9101", "a:9101"], ["c:9103"]])
    }
}
