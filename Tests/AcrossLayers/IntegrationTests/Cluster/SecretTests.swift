import Glibc
import Testing

// The secret with which nodes authenticate each other.

extension ClusterTests {
    @Suite struct SecretTests {
        /// Follows the runbook: three rounds of restarts, one node after the other.
        @Test func clusterSecretIsRotatedDuringASale() throws {
            try withCluster(.three) { cluster in
                let sale = try Sale(in: cluster)
                try cluster.files.folder.write(String(repeating: "d", count: 32), to: "new-secret")
                let (own, other) = ("cluster_secret_file", "other_cluster_secret_file")
                let (old, new) = (#""../cluster-secret""#, #""../new-secret""#)
                var held: Set<String> = []
                for settings in [[own: old, other: new], [own: new, other: old], [own: new]] {
                    for node in cluster.nodes {
                        let process = try cluster.process(node)
                        process.signal(SIGINT)
                        #expect(try process.wait() == .exited(0))
                        let seat = "S-A-\(held.count + 1)"
                        let answer = try cluster.persist(sale.hold([seat], key: seat))
                        #expect(answer.status == 201, "\(settings), without node \(node)")
                        held.insert(seat)
                        try cluster.start(
                            node, with: cluster.files.variant(of: node, settings: settings))
                        try cluster.awaitReady()
                    }
                }
                #expect(try sale.taken(at: 1) == held)
            }
        }
    }
}
