import Foundation
import HTTPProtocol
import Primitives
import Testing

// Seat changes, streamed to subscribers.

extension ClusterTests {
    @Suite struct StreamTests {
        private func follow(
            _ sale: Sale, at node: Int, after id: String? = nil
        ) throws -> RawConversation {
            let listener = try RawConversation(to: sale.cluster.files.httpPort(of: node))
            let last = id.map { "Last-Event-ID: \($0)\r\n" } ?? ""
            listener.send(
                "GET /events/\(sale.event)/stream HTTP/1.1\r\nHost: a\r\n\(last)"
                    + "Authorization: Bearer \(ClusterFiles.shopKey)\r\n\r\n")
            return listener
        }

        /// A follower streams the changes of every leader, and stopping one node loses nothing.
        @Test(arguments: HTTPThreads.allCases)
        func subscriberReceivesEveryChange(_ threads: HTTPThreads) throws {
            try withCluster(.three, .late, settings: threads.settings()) { cluster in
                let leader = try cluster.awaitReady()
                let sale = try Sale(in: cluster)
                let node = leader % 3 + 1
                let listener = try follow(sale, at: node)
                #expect(try listener.line(with: "event: ") == "event: snapshot")
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                #expect(try listener.line(with: "changes").contains(#"[[0,"H"]]"#))
                try cluster.kill([leader])
                #expect(try cluster.persist(sale.hold(["S-A-3"], key: "b")).status == 201)
                let id = try listener.line(with: "id: ").dropFirst(4)
                #expect(try listener.line(with: "changes").contains(#"[[2,"H"]]"#))
                try cluster.start(leader)
                try cluster.awaitReady()
                // A stopping node disconnects its subscribers, which resume at another node.
                let process = try cluster.process(node)
                process.signal(SIGTERM)
                #expect(try process.wait() == .exited(0))
                #expect(throws: (any Error).self) { try listener.line(with: "event: ") }
                // The subscriber has missed nothing.
                let next = try follow(sale, at: leader, after: String(id))
                #expect(try cluster.persist(sale.hold(["S-A-5"], key: "c")).status == 201)
                #expect(try next.line(with: "changes").contains(#"[[4,"H"]]"#))
            }
        }
    }
}
