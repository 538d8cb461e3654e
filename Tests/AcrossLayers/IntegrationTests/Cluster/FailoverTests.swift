import HTTPConnections
import HTTPProtocol
import Testing

// Failovers as clients see them.

extension ClusterTests {
    @Suite struct FailoverTests {
        /// The leader is killed between committing a hold and answering it.
        @Test func retryFindsAHoldWhoseAnswerWasLost() throws {
            let redirect = ["leader_routing": #""redirect""#]
            try withCluster(.three, .bySilence, settings: redirect) { cluster in
                let sale = try Sale(in: cluster)
                let leader = try cluster.awaitReady()
                let term = try cluster.status(leader).term
                let call = sale.hold(["S-A-1", "S-A-2"], key: "lost")
                let deaf = try RawConversation(call, to: cluster.files.httpPort(of: leader))
                let follower = cluster.followers(of: leader)[0]
                // A follower shows the hold, so it is committed. Its client has no answer yet.
                _ = try eventually("node \(follower) shows the hold") {
                    if (try? sale.seats(at: follower))?["S-A-1"] == "H" { return true }
                    try cluster.expectLeadership(of: leader, since: term)
                    return nil
                }
                try cluster.kill([leader])
                withExtendedLifetime(deaf) {}

                try cluster.awaitReady()
                let retry = try cluster.persist(call, startingAt: follower)
                #expect(retry.status == 201, "\(retry.text)")
                #expect(retry.header("Idempotent-Replayed") == "true")
                #expect(retry["seat_ids"] == .array([.string("S-A-1"), .string("S-A-2")]))
                let again = try cluster.persist(call)
                #expect(again["hold_id"] == retry["hold_id"])
                #expect(try sale.taken(at: follower) == ["S-A-1", "S-A-2"])

                let other = try cluster.persist(sale.hold(["S-A-2", "S-A-3"], key: "other"))
                #expect(other.status == 409)
                #expect(other.code == "seats_unavailable")
                #expect(other["conflicts"]?[0]?["seat_id"]?.text == "S-A-2")
                #expect(other["conflicts"]?[0]?["state"]?.text == "held")
                #expect(other["conflicts"]?[1] == nil)
            }
        }

        /// Both followers' logs have the entry, so it is committed, but their acknowledgements
        /// never reach the leader.
        @Test func retryFindsAHoldThatTheLeaderDidNotKnowWasCommitted() throws {
            var link: MutedLink?
            try withCluster(.three, .late) { files in
                let muted = try MutedLink(to: files.raftPort(of: 1))
                for node in [2, 3] { try files.readdress(1, to: muted.port, for: node) }
                link = muted
            } _: { cluster in
                let link = try #require(link)
                defer { link.close() }
                try cluster.lead(1)
                let sale = try Sale(in: cluster)
                _ = try cluster.digestsWhenEqual(Array(cluster.nodes))
                let before = try cluster.status(1).durableIndex
                link.mute()
                var result: Result<Answer, HTTPClientError>?
                let call = sale.hold(["S-A-1"], key: "lost")
                try cluster.client.start(call, to: cluster.files.httpPort(of: 1)) { result = $0 }
                _ = try eventually("both followers have the entry") {
                    cluster.client.iterate()
                    let reached = try [2, 3].map { try cluster.status($0).durableIndex }
                    return reached.allSatisfy { $0 > before } ? true : nil
                }
                try cluster.kill([1])
                let outcome = try eventually("the connection ends") {
                    cluster.client.iterate()
                    return result
                }
                if case .success(let answer) = outcome, answer.status != 201 {
                    throw LostPrecondition("the leader knew before its end that it led no more")
                }
                #expect(throws: HTTPClientError.self) { try outcome.get() }
                try cluster.awaitReady()
                let retry = try cluster.persist(call, startingAt: 2)
                #expect(retry.status == 201, "\(retry.text)")
                #expect(retry.header("Idempotent-Replayed") == "true")
                #expect(try sale.taken(at: 3) == ["S-A-1"])
            }
        }

        /// The leader is paused while the others replace it.
        @Test func resumedLeaderDoesNotAnswerFromStaleState() throws {
            let redirect = ["leader_routing": #""redirect""#]
            try withCluster(.three, .bySilence, settings: redirect) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "before"))
                let hold = try #require(held["hold_id"]?.text)
                let others = cluster.followers(of: leader)
                try cluster.pause(leader)
                let next = try cluster.awaitReady(others)
                let released = try cluster.persist(sale.release(hold), startingAt: next)
                #expect(released.status == 204, "\(released.text)")
                let taken = try cluster.persist(
                    sale.hold(["S-A-2"], key: "after"), startingAt: next)
                #expect(taken.status == 201, "\(taken.text)")

                try cluster.resume(leader)
                // It remembers this seat as held, but the seat is free. It must not answer 409.
                let free = try cluster.ask(sale.hold(["S-A-1"], key: "free"), of: leader)
                #expect([201, 307, 503, 504].contains(free.status), "\(free.text)")
                // It remembers this seat as free, but the seat is taken. It must not sell it.
                let sold = try cluster.ask(sale.hold(["S-A-2"], key: "sold"), of: leader)
                #expect([307, 409, 503, 504].contains(sold.status), "\(sold.text)")
                let read = try cluster.ask(sale.read(hold), of: leader)
                #expect([410, 503].contains(read.status) || read["status"]?.text == "released")
                try cluster.awaitReady()
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                #expect(try sale.taken(at: leader).contains("S-A-2"))
            }
        }

        @Test func deadLeaderIsReplacedBeforeAnElectionTimeout() throws {
            try withCluster(.three, .byDisconnection) { cluster in
                let leader = try cluster.awaitReady()
                try cluster.kill([leader])
                #expect(try cluster.awaitReady() != leader)
            }
        }

        @Test func formerLeaderReturnsAsAFollowerAndCatchesUp() throws {
            try withCluster(.three, .bySilence) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                try cluster.kill([leader])
                let next = try cluster.awaitReady()
                for number in 1...20 {
                    let hold = try cluster.persist(
                        sale.hold(["S-B-\(number)"], key: "k\(number)"), startingAt: next)
                    #expect(hold.status == 201, "\(hold.text)")
                }
                let last = try cluster.awaitReady()
                let term = try cluster.status(last).term
                try cluster.start(leader)
                try cluster.awaitReady()
                let role = try cluster.status(leader).role
                try cluster.expectLeadership(of: last, since: term)
                #expect(role == "follower")
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
                #expect(try sale.seats(at: leader).values.count { $0 == "H" } == 20)
            }
        }
    }
}
