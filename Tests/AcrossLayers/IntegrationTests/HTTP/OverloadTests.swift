import HTTPConnections
import HTTPProtocol
import Primitives
import Testing

// Only requests beyond a node's limit are rejected, and they are rejected at once.

extension ClusterTests {
    @Suite struct OverloadTests {
        private static let depth = 16

        @Test func fullMailboxAnswers503AtOnce() throws {
            try withCluster(.three, settings: ["queue_depth_max": "\(Self.depth)"]) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let followers = cluster.followers(of: leader)
                // Nothing can be committed, so every accepted request stays in progress.
                for follower in followers { try cluster.pause(follower) }
                var outcomes: [Int: Answer] = [:]
                for number in 1...(Self.depth + 4) {
                    let hold = sale.hold(["S-A-\(number)"], key: "k\(number)")
                    try cluster.client.start(hold, to: cluster.files.httpPort(of: leader)) {
                        outcomes[number] = try? $0.get()
                    }
                }
                _ = try eventually("what is too much is refused") {
                    cluster.client.iterate()
                    return outcomes.count >= 4 ? true : nil
                }
                // The mailbox is still full and the leader still leads, so that was immediate.
                let depth = #"holdfast_queue_depth{queue="node_mailbox"}"#
                #expect(try cluster.metric(depth, of: leader) == Self.depth)
                #expect(try cluster.status(leader).role == "leader")
                #expect(outcomes.count == 4)
                for fate in outcomes.values {
                    #expect(fate.status == 503)
                    #expect(fate.code == "overloaded")
                    #expect(fate.header("Retry-After") == "1")
                }
                let shed = Set(outcomes.keys)
                for follower in followers { try cluster.resume(follower) }
                try cluster.awaitReady()
                _ = try eventually("all are answered") {
                    cluster.client.iterate()
                    return outcomes.count == Self.depth + 4 ? true : nil
                }
                // 503 promised that nothing was done, and there is space again.
                for number in shed {
                    #expect(try sale.seatsNow(at: leader)["S-A-\(number)"] == "A")
                    let again = try cluster.persist(
                        sale.hold(["S-A-\(number)"], key: "k\(number)"))
                    #expect(again.status == 201, "\(again.text)")
                    #expect(again.header("Idempotent-Replayed") == nil)
                }
            }
        }
    }
}
