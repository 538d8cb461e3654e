import Foundation
import HTTPProtocol
import Primitives
import Testing

// A cluster is lost, and a new one is restored from its backup.

extension ClusterTests {
    @Suite struct BackupTests {
        private static let prompt = ["commit_patience_ms": "100"]

        private func keyFile(_ files: ClusterFiles) throws -> String {
            try files.folder.write(ClusterFiles.adminKey, to: "key")
            return files.folder.file("key")
        }

        private func backUp(
            _ cluster: TestCluster, _ node: Int, to file: String, _ options: [String] = []
        ) throws -> Program.Result {
            try Program.run(
                [
                    "backup", "http://127.0.0.1:\(cluster.files.httpPort(of: node))", "--to", file,
                    "--key-file", try keyFile(cluster.files),
                ] + options)
        }

        /// Reads the manifest without any tool. It is the first file in the archive.
        private func manifest(_ file: String) throws -> JSONValue {
            let bytes = Array(try Data(contentsOf: URL(filePath: file)).dropFirst(512))
            return try JSONValue(parsing: Array(bytes.prefix { $0 != 0x0A }))
        }

        private func book(_ seat: String, _ sale: Sale, _ cluster: TestCluster) throws -> String {
            let held = try cluster.persist(sale.hold([seat], key: seat))
            let hold = try #require(held["hold_id"]?.text, "\(held.text)")
            let order = try cluster.persist(sale.purchase(hold, key: "pay \(seat)"))
            return try #require(order["order_id"]?.text, "\(order.text)")
        }

        /// Three restored nodes, none of which is running.
        private func restored(
            from file: String, payingAt port: UInt16, _ options: [String] = ["--open"]
        ) throws -> TestCluster {
            let files = try ClusterFiles(
                .three, settings: Succession.late.settings.merging(Self.prompt) { $1 },
                ports: freePorts(6) + [port])
            for node in files.size.nodes {
                let made = try Program.run(
                    ["restore", file, "--config", files.config(of: node)] + options)
                #expect(made.exitCode == 0, "\(made.errors)")
                #expect(
                    made.output.contains("holdfast order compare") != options.contains("--open"))
            }
            return try TestCluster(files, .late)
        }

        /// Three nodes sell while a follower makes the backup. Then everything but the file is
        /// lost, and the new cluster settles the payments that were in progress.
        @Test func restoredClusterContinuesTheSale() throws {
            try withCluster(.three, settings: Self.prompt) { old in
                try old.startProvider()
                let leader = try old.awaitReady()
                let sale = try Sale(in: old)
                let order = try book("S-A-1", sale, old)
                let held = try old.persist(sale.hold(["S-A-2"], key: "slow"))
                let slow = try #require(held["hold_id"]?.text)
                let paying = try old.persist(
                    sale.purchase(slow, key: "pay slow", token: "tok_slow_3000"))
                #expect(paying.status == 202)

                let file = old.files.folder.file("backup.tar")
                let command = try ChildProcess(
                    Program.holdfast,
                    [
                        "backup", "--to", file, "--key-file", try keyFile(old.files),
                        "http://127.0.0.1:\(old.files.httpPort(of: old.followers(of: leader)[0]))",
                    ], output: old.files.folder.file("out"), errors: old.files.folder.file("errors")
                )
                var sold = 0
                while sold < 20 || command.isRunning && sold < 70 {
                    let seat = "S-\(Sale.rowName(1 + sold / 25))-\(1 + sold % 25)"
                    #expect(try old.persist(sale.hold([seat], key: seat)).status == 201)
                    sold += 1
                }
                let ending = try command.wait()
                let errors = try old.files.folder.text("errors")
                #expect(ending == .exited(0), "\(errors)")
                try old.kill(Array(old.nodes))

                let new = try restored(from: file, payingAt: old.files.providerPort)
                let manifest = try manifest(file)
                try new.start(1)
                let waiting = try eventually("node 1 answers") { try? new.status(1) }
                #expect(waiting.digest == manifest["digest"]?.text)
                #expect(waiting.appliedIndex == manifest["index"]?.integer)
                try new.kill([1])
                try new.startAll()
                #expect(try new.digestsWhenEqual(Array(new.nodes)).count == 1)

                let saleGoesOn = Sale(sale, in: new)
                _ = try eventually("what was paid and what was being paid is sold") {
                    let seats = try saleGoesOn.seatsNow(at: 2)
                    return seats["S-A-1"] == "B" && seats["S-A-2"] == "B" ? true : nil
                }
                #expect(try new.persist(saleGoesOn.order(order))["status"]?.text == "confirmed")
                #expect(try old.charges().count == 2)
                let again = try new.persist(saleGoesOn.hold(["S-A-1"], key: "again"))
                #expect(again.status == 409)
                _ = try book("S-D-25", saleGoesOn, new)
                _ = try eventually("a further seat is sold") {
                    try saleGoesOn.seatsNow(at: 3)["S-D-25"] == "B" ? true : nil
                }
                #expect(try old.charges().count == 3)
            }
        }

        /// Buyers who paid after the backup must be found before somebody else gets their seats.
        @Test func restoredClusterSellsNothingUntilItIsOpened() throws {
            try withCluster(.one) { old in
                let sale = try Sale(in: old)
                #expect(try old.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let file = old.files.folder.file("backup.tar")
                #expect(try backUp(old, 1, to: file).exitCode == 0)
                try old.kill([1])
                let new = try restored(
                    from: file, payingAt: old.files.providerPort,
                    ["--repair", old.files.folder.file("repair-key")])
                try new.startAll()
                try new.endRepairLock()
                let rest = Sale(sale, in: new)
                func answer(_ key: String) throws -> Answer {
                    try new.persist(rest.hold(["S-A-2"], key: key))
                }
                #expect(try answer("early")["code"]?.text == "not_on_sale")
                #expect(try new.digestsWhenEqual(Array(new.nodes)).count == 1)
                try new.kill([try new.awaitReady()])
                #expect(try answer("by another leader")["code"]?.text == "not_on_sale")
                try new.kill(Array(new.nodes))
                try new.startAll()
                #expect(try answer("after a restart")["code"]?.text == "not_on_sale")
                let change = Call(
                    method: .patch, path: "/events/\(rest.event)",
                    body: Array(#"{"status": "on_sale"}"#.utf8))
                #expect(try new.persist(change.asAdmin).status == 200)
                #expect(try answer("late").status == 201)
                // Somebody else may have paid for the seats that were held.
                #expect(try rest.taken(at: new.awaitReady()) == ["S-A-2"])
            }
        }

        @Test func backupIsWrittenAndRestoredWholeOrNotAtAll() throws {
            try withCluster(.one) { cluster in
                let file = cluster.files.folder.file("backup.tar")
                _ = try Sale(in: cluster)
                #expect(try cluster.ask(.get("/cluster/backup"), of: 1).status == 401)
                #expect(try backUp(cluster, 1, to: file).exitCode == 0)
                let first = try Data(contentsOf: URL(filePath: file))
                let again = try backUp(cluster, 1, to: file)
                #expect(again.exitCode == 1)
                #expect(again.errors.contains("already exists"))
                #expect(try backUp(cluster, 1, to: file, ["--replace"]).exitCode == 0)
                // The node counts a backup after it has sent the last byte.
                _ = try eventually("both backups are counted") {
                    try cluster.metric("holdfast_backups_total{outcome=\"given\"}", of: 1) == 2
                        ? true : nil
                }
                #expect(try cluster.messages(of: 1).contains("backup sent"))
                // Backups of another cluster, of this cluster, and a truncated one.
                let config = cluster.files.config(of: 1)
                let own = try Program.run(["restore", file, "--config", config])
                #expect(own.exitCode == 1)
                #expect(own.errors.contains("the backup is from this cluster"))
                // The next cluster's configuration, on a machine that still has the old data.
                let next = cluster.files.folder.file("node-1/next.json")
                let id = cluster.files.clusterID
                let text = try cluster.files.folder.text("node-1/config.json")
                try cluster.files.folder.write(
                    text.replacing(id, with: String(id.reversed())), to: "node-1/next.json")
                let old = try Program.run(["restore", file, "--config", next])
                #expect(old.exitCode == 1)
                #expect(old.errors.contains("Move its contents"), "\(old.errors)")
                try first.dropLast(1_000).write(to: URL(filePath: file))
                let cut = try Program.run(["restore", file, "--config", config])
                #expect(cut.errors.contains("is incomplete"), "\(cut.errors)")
                let names = try FileManager.default.contentsOfDirectory(
                    atPath: cluster.files.folder.path)
                #expect(!names.contains { $0.hasSuffix(".part") })
            }
        }

        @Test func thirdConcurrentBackupIsRefused() throws {
            let slow = ["snapshot_bytes_per_second_max": "65536"]
            try withCluster(.one, settings: slow) { cluster in
                let port = cluster.files.httpPort(of: 1)
                // Each backup takes about ten seconds at that speed, but a refusal is immediate.
                let refusal = try eventually("one of three is refused") {
                    var answers: [Answer] = []
                    for _ in 0..<3 {
                        try cluster.client.start(.get("/cluster/backup").asAdmin, to: port) {
                            if case .success(let answer) = $0 { answers.append(answer) }
                        }
                    }
                    while answers.isEmpty { cluster.client.iterate() }
                    return answers[0].status == 200 ? nil : answers[0]
                }
                #expect(refusal.status == 503)
                #expect(refusal.code == "overloaded")
                #expect(refusal.header("Retry-After") == "60")
            }
        }

        /// Verifies the backup file in place, without a node.
        private func expectVerified(_ file: String) throws {
            let sound = try Program.run(["verify", file])
            #expect(sound.exitCode == 0, "\(sound.errors)")
            #expect(sound.output.contains("\(file) is sound: cluster "))
            var bytes = try Data(contentsOf: URL(filePath: file))
            bytes[bytes.count / 2] ^= 1
            let copy = "\(file).copy"
            try bytes.write(to: URL(filePath: copy))
            let damaged = try Program.run(["verify", copy])
            #expect(damaged.exitCode == 1)
            #expect(damaged.errors.contains("\(copy) is damaged: "), "\(damaged.errors)")
        }

        /// A restore that is killed at any moment leaves no half-made node.
        @Test func killedRestoreSucceedsOnTheNextTry() throws {
            try withCluster(.one) { cluster in
                let sale = try Sale(in: cluster)
                #expect(try cluster.persist(sale.hold(["S-A-1"], key: "a")).status == 201)
                let file = cluster.files.folder.file("backup.tar")
                #expect(try backUp(cluster, 1, to: file).exitCode == 0)
                try expectVerified(file)
                let files = try ClusterFiles(.one)
                let arguments = ["restore", file, "--config", files.config(of: 1)]
                let identity = "\(files.dataFolder(of: 1))/identity"
                var kills = 0
                while !FileManager.default.fileExists(atPath: identity) {
                    let command = try ChildProcess(
                        Program.holdfast, arguments, output: files.log(of: 1),
                        errors: files.log(of: 1))
                    usleep(UInt32(kills) * 2_000)
                    try command.kill()
                    kills += 1
                }
                let late = try Program.run(arguments)
                #expect(late.exitCode == 0)
                #expect(late.output.contains("was already restored from this backup"))
                let open = try Program.run(arguments + ["--open"])
                #expect(open.exitCode == 1)
                #expect(open.errors.contains("another choice of --open"), "\(open.errors)")
                let node = try TestCluster(files, .byOrder)
                try node.startAll()
                #expect(try Sale(sale, in: node).taken(at: 1) == [])
            }
        }
    }
}

extension TestCluster {
    /// Revokes the key of the repair after a restore. The sales stay paused.
    func endRepairLock() throws {
        for key in try persist(.get("/keys").asAdmin).elements where key["repair"] != nil {
            try persist(.delete("/keys/\(key["key_id"]?.text ?? "")").asAdmin).expect(204)
        }
    }
}
