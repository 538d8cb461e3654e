import Foundation
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import Testing

// How a node shuts down on a signal.

extension ClusterTests {
    @Suite struct StopTests {
        @Test(arguments: [SIGTERM, SIGINT], HTTPThreads.allCases)
        func stoppingLeaderHandsOverAndExitsCleanly(_ signal: Int32, _ threads: HTTPThreads) throws
        {
            try withCluster(.three, settings: threads.settings()) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let term = try cluster.status(leader).term
                let process = try cluster.process(leader)
                process.signal(signal)
                #expect(try process.wait() == .exited(0))
                try cluster.expectTimeToStop(leader)
                let messages = try cluster.messages(of: leader)
                #expect(messages.last == "stopped")
                // No election timeout had to pass: the successor was told to go ahead, and did so
                // before this node ended.
                let farewell = messages.drop { $0 != "stopping" }
                #expect(farewell.contains("no longer leads"))
                let next = try cluster.awaitReady()
                #expect(try cluster.status(next).term == term + 1)
                #expect(try cluster.persist(sale.hold(["S-A-2"], key: "b")).status == 201)
                try cluster.start(leader)
                try cluster.awaitReady()
                #expect(try sale.taken(at: leader) == ["S-A-1", "S-A-2"])
            }
        }

        /// Load balancers keep sending for a while, and those clients must notice nothing.
        @Test(arguments: HTTPThreads.allCases)
        func stoppingNodeServesUntilLoadBalancersHaveNoticed(_ threads: HTTPThreads) throws {
            let settings = threads.settings(["shutdown_delay_ms": "600000"])
            try withCluster(.three, settings: settings) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let process = try cluster.process(leader)
                process.signal(SIGTERM)
                let refusal = try eventually("it says that it ends") {
                    let answer = try cluster.ask(.get("/readyz"), of: leader)
                    return answer.status == 200 ? nil : answer
                }
                #expect(refusal.code == "not_ready")
                _ = try eventually("another one leads") {
                    let next = try cluster.status(leader).leader
                    return next == nil || next == leader ? nil : true
                }
                let client = try TestClient()
                let port = cluster.files.httpPort(of: leader)
                #expect(try client.send(.get("/healthz"), to: port).status == 200)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "a"), startingAt: leader)
                #expect(held.status == 201)
                process.signal(SIGTERM)
                #expect(try process.wait() == .exited(0))
                try cluster.expectTimeToStop(leader)
            }
        }

        /// The node answers what it can before it exits. Here the next leader settles a payment
        /// that the stopping leader began.
        @Test func stoppingNodeAnswersACommitThatWaitsForTheProvider() throws {
            try withCluster(.three) { cluster in
                try cluster.startProvider()
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let held = try cluster.persist(sale.hold(["S-A-1"], key: "a"), startingAt: leader)
                let hold = try #require(held["hold_id"]?.text)
                var result: Result<Answer, HTTPClientError>?
                try cluster.client.start(
                    sale.purchase(hold, key: "p", token: "tok_slow_1000"),
                    to: cluster.files.httpPort(of: leader)
                ) { result = $0 }
                _ = try eventually("the payment is under way") {
                    let read = try cluster.send(sale.read(hold), to: leader)
                    guard read["status"]?.text != "booked" else {
                        throw LostPrecondition("the payment was settled before anybody looked")
                    }
                    return read["status"]?.text == "payment_pending" ? true : nil
                }
                let process = try cluster.process(leader)
                process.signal(SIGTERM)
                let outcome = try eventually("the commit ends") {
                    cluster.client.iterate()
                    return result
                }
                #expect(try process.wait() == .exited(0))
                try cluster.expectTimeToStop(leader)
                let received = try outcome.get()
                #expect(received.status == 200, "\(received.text)")
                #expect(received["status"]?.text == "confirmed")
                #expect(received.head.persistence == .close)
                #expect(try cluster.charges().count == 1)
            }
        }

        @Test(arguments: [SIGTERM, SIGINT])
        func singleNodeStopsCleanlyAndLosesNothing(_ signal: Int32) throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                #expect(try cluster.send(sale.hold(["S-A-1"], key: "a"), to: 1).status == 201)
                let process = try cluster.process(1)
                process.signal(signal)
                #expect(try process.wait() == .exited(0))
                let messages = try cluster.messages(of: 1)
                #expect(messages.contains("stopping"))
                #expect(messages.last == "stopped")
                try cluster.startAll()
                #expect(try sale.taken(at: 1) == ["S-A-1"])
            }
        }

        /// A leader without followers, with a request whose outcome is open.
        private func withABusyLeader(
            _ threads: HTTPThreads, _ succession: Succession,
            _ body: (TestCluster, Int, () -> Result<Answer, HTTPClientError>?) throws -> Void
        ) throws {
            try withCluster(.three, succession, settings: threads.settings()) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                for follower in cluster.followers(of: leader) { try cluster.pause(follower) }
                var result: Result<Answer, HTTPClientError>?
                try cluster.client.start(
                    sale.hold(["S-A-1"], key: "k"), to: cluster.files.httpPort(of: leader)
                ) { result = $0 }
                #expect(try cluster.send(.get("/healthz"), to: leader).status == 200)
                try body(cluster, leader) {
                    cluster.client.iterate()
                    return result
                }
            }
        }

        /// The outcome is known once the leader has found itself alone and waited for others.
        @Test(arguments: HTTPThreads.allCases)
        func stoppingNodeWaitsALimitedTimeForOpenRequests(_ threads: HTTPThreads) throws {
            try withABusyLeader(threads, .bySilence) { cluster, leader, result in
                let process = try cluster.process(leader)
                process.signal(SIGTERM)
                let received = try eventually("the request ends", result)
                #expect(try process.wait() == .exited(0))
                if case .failure = received { try cluster.expectTimeToStop(leader) }
                #expect([503, 504].contains(try received.get().status))
            }
        }

        @Test(arguments: HTTPThreads.allCases)
        func secondInterruptEndsTheNodeAtOnce(_ threads: HTTPThreads) throws {
            try withABusyLeader(threads, .byOrder) { cluster, leader, _ in
                let process = try cluster.process(leader)
                process.signal(SIGINT)
                try cluster.awaitMessage("stopping", of: leader)
                process.signal(SIGINT)
                let ending = try process.wait()
                // A clean shutdown takes seconds, and has another exit code.
                try cluster.expectTimeToStop(leader)
                #expect(ending == .exited(130))
                #expect(try !cluster.messages(of: leader).contains("stopped"))
            }
        }
    }
}
