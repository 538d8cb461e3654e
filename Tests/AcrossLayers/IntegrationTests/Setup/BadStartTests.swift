import Foundation
import HTTPProtocol
import SystemIO
import Testing

// A node that can't start names the file, key and value at fault, and exits with 1.

extension ClusterTests {
    @Suite struct BadStartTests {
        /// The error that `holdfast serve` prints for node 1 after some settings are changed.
        private func refusal(
            _ command: String = "serve", of files: ClusterFiles,
            settings: [String: String] = [:], saying prefix: String? = nil
        ) throws -> String {
            try files.rewrite(1, settings: settings)
            let result = try Program.run([command, "--config", files.config(of: 1)])
            #expect(result.exitCode == 1)
            #expect(result.errors.hasPrefix(prefix ?? "holdfast \(command): "))
            return result.errors
        }

        private func initialised() throws -> ClusterFiles {
            let files = try ClusterFiles(.one)
            let result = try Program.run(["init", "--config", files.config(of: 1)])
            #expect(result.exitCode == 0, "\(result.errors)")
            return files
        }

        @Test func checkCommandValidatesAChangedConfiguration() throws {
            try withCluster(.one) { cluster in
                func check(_ settings: [String: String]) throws -> Program.Result {
                    try Program.run([
                        "check", "--config", cluster.files.variant(of: 1, settings: settings),
                    ])
                }
                let good = try check(["leader_routing": "\"forward\""])
                #expect(good.exitCode == 0 && good.errors.isEmpty, "\(good.errors)")
                #expect(good.output.hasSuffix("node-1/data can start\n"), "\(good.output)")
                for (key, value, reason) in [
                    ("shards", "3", "the node in data_dir has "),
                    ("http_listen", "\"192.0.2.1:80\"", "http_listen is \"192.0.2.1:80\""),
                    ("log_level", "\"loud\"", "must be one of"),
                ] {
                    let bad = try check([key: value])
                    #expect(bad.exitCode == 1)
                    #expect(bad.errors.contains(reason), "\(bad.errors)")
                }
                let new = try check(["data_dir": "\"nowhere\""])
                #expect(
                    new.exitCode == 0 && new.output.contains("`holdfast init` has yet to create")
                )
                #expect(try cluster.ask(.get("/readyz"), of: 1).status == 200)
            }
        }

        @Test(
            arguments: [
                ("heartbeat", "50", "heartbeat is 50: unknown"),
                ("heartbeat_ms", "\"50\"", "heartbeat_ms is \"50\": must be a whole number"),
                ("shards", "65", "shards is 65: must be from 1 to 64"),
                ("http_listen", "\"8101\"", "http_listen is \"8101\": must be host:port"),
                (
                    "election_timeout_max_ms", "305",
                    "election_timeout_max_ms is 305: must exceed election_timeout_min_ms by "
                ),
                ("cluster_secret_file", "\"gone\"", "cluster_secret_file is \"gone\""),
                ("log_level", "\"loud\"", "log_level is \"loud\": must be one of"),
            ])
        func invalidSettingIsNamed(_ key: String, value: String, message: String) throws {
            let files = try ClusterFiles(.one)
            let errors = try refusal(of: files, settings: [key: value])
            #expect(errors.contains("\(files.config(of: 1)): \(message)"), "\(errors)")
        }

        /// Otherwise the node would start, and stop at the next sale.
        @Test func featureLevelBelowTheClustersIsRefused() throws {
            try withCluster(.one) { cluster in
                _ = try Sale(in: cluster)
                let config = try cluster.files.variant(
                    of: 1, settings: ["feature_level_max": "15"])
                func expectRefusal(by command: String) throws {
                    let result = try Program.run([command, "--config", config])
                    #expect(result.exitCode == 1)
                    #expect(
                        result.errors.contains(
                            "feature_level_max is \"15\": the cluster is already at level"))
                }
                try expectRefusal(by: "check")
                let flushed = try cluster.ask(.post("/cluster/flush").asAdmin, of: 1)
                #expect(flushed.status == 204)
                try cluster.kill([1])
                for command in ["check", "serve"] { try expectRefusal(by: command) }
            }
        }

        @Test(arguments: ["wal", "shards/00.sqlite"])
        func checkAndServeRefuseALoneNodeThatHasLostFiles(_ name: String) throws {
            try withCluster(.one) { cluster in
                _ = try Sale(in: cluster)
                try cluster.kill([1])
                let config = cluster.files.config(of: 1)
                #expect(try Program.run(["check", "--config", config]).exitCode == 0)
                try FileManager.default.removeItem(
                    atPath: "\(cluster.files.dataFolder(of: 1))/\(name)")
                for command in ["check", "serve"] {
                    let result = try Program.run([command, "--config", config])
                    #expect(result.exitCode == 1, "\(command)")
                    #expect(result.errors.contains("No other node has this data"), "\(command)")
                }
            }
        }

        @Test func checkAndServeRefuseAnotherNodesLogAndFilesWithoutAnIdentity() throws {
            let files = try TestCluster(.three, .byOrder).files
            let (manager, data) = (FileManager.default, files.dataFolder)
            try manager.removeItem(atPath: data(1) + "/wal")
            try manager.copyItem(atPath: data(2) + "/wal", toPath: data(1) + "/wal")
            try manager.removeItem(atPath: data(3) + "/identity")
            for node in [1, 2, 3] {
                let check = try Program.run(["check", "--config", files.config(of: node)])
                #expect(check.exitCode == (node == 2 ? 0 : 1), "\(node): \(check.errors)")
            }
            for node in [1, 3] {
                let start = try Program.run(["serve", "--config", files.config(of: node)])
                #expect(start.exitCode == 1)
            }
        }

        @Test func startupErrorDoesNotShowTheSecret() throws {
            let files = try ClusterFiles(.one)
            try files.folder.write("hunter2", to: "cluster-secret")
            let errors = try refusal(of: files)
            #expect(errors.contains("cluster_secret_file: must be at least 16 bytes, but has 7"))
            #expect(!errors.contains("hunter2"))
        }

        @Test func serveNeedsAnInitialisedDirectory() throws {
            let files = try ClusterFiles(.one)
            let config = files.config(of: 1)
            let errors = try refusal(of: files)
            #expect(errors.contains("\(config): data_dir is \"\(files.dataFolder(of: 1))\": "))
            #expect(
                errors.contains("contains no node data; run `holdfast init --config \(config)`"))
        }

        @Test func repeatedInitChangesNothing() throws {
            let files = try initialised()
            let identity = "\(files.dataFolder(of: 1))/identity"
            let before = try String(contentsOfFile: identity, encoding: .utf8)
            let again = try Program.run(["init", "--config", files.config(of: 1)])
            #expect(again.exitCode == 0)
            #expect(again.output.contains("created to found a cluster"))
            #expect(try String(contentsOfFile: identity, encoding: .utf8) == before)
            try FileManager.default.removeItem(atPath: identity)
            #expect(try refusal("init", of: files).contains("holds data but no identity file"))
        }

        /// A systemd unit runs `init` at every start, including after a power failure.
        @Test func interruptedInitCanBeRepeated() throws {
            let files = try initialised()
            let data = files.dataFolder(of: 1)
            try FileManager.default.moveItem(
                atPath: "\(data)/identity", toPath: "\(data)/identity.initialising")
            try FileManager.default.removeItem(atPath: "\(data)/shards/system.sqlite")
            let again = try Program.run(["init", "--config", files.config(of: 1)])
            #expect(again.exitCode == 0, "\(again.errors)")
            #expect(FileManager.default.fileExists(atPath: "\(data)/shards/system.sqlite"))
        }

        @Test func failedInitDoesNotBlockTheNextOne() throws {
            let files = try ClusterFiles(.one)
            let data = files.dataFolder(of: 1)
            try files.folder.makeFolder("node-1/data/identity.initialising.new/in-the-way")
            #expect(try refusal("init", of: files).contains("identity.initialising.new"))
            try FileManager.default.removeItem(atPath: "\(data)/identity.initialising.new")
            let result = try Program.run(["init", "--config", files.config(of: 1)])
            #expect(result.exitCode == 0, "\(result.errors)")
            let attributes = try FileManager.default.attributesOfItem(atPath: "\(data)/identity")
            let permissions = try #require(attributes[.posixPermissions] as? Int)
            #expect(permissions & 0o007 == 0)
        }

        @Test(arguments: ["init", "serve"])
        func dataDirectoryThatIsAFileIsRefused(_ command: String) throws {
            let files = try ClusterFiles(.one)
            try files.folder.write("", to: "node-1/data")
            let errors = try refusal(command, of: files)
            #expect(errors.contains("data_dir is \"\(files.dataFolder(of: 1))\": "), "\(errors)")
            #expect(errors.contains("Not a directory"))
        }

        @Test(
            arguments: [
                ("cluster_id", "\"00112233445566778899aabbccddeeff\""), ("shards", "9"),
            ])
        func dataOfAnotherClusterIsRefused(_ key: String, value: String) throws {
            let files = try initialised()
            let errors = try refusal(of: files, settings: [key: value])
            let bare = value.filter { $0 != "\"" }
            let own = key == "shards" ? "8" : files.clusterID
            #expect(
                errors.contains(
                    "\(files.config(of: 1)): \(key) is \"\(bare)\": the node in data_dir has "
                        + "\(own) (\(files.dataFolder(of: 1))/identity); correct the "),
                "\(errors)")
        }

        /// This happens after a mixed-up restore.
        @Test func dataOfAnotherNodeIsRefused() throws {
            let files = try ClusterFiles(.three)
            let result = try Program.run(["init", "--config", files.config(of: 2)])
            #expect(result.exitCode == 0, "\(result.errors)")
            let data = files.dataFolder(of: 2)
            let errors = try refusal(of: files, settings: ["data_dir": "\"\(data)\""])
            #expect(
                errors.contains(
                    "\(files.config(of: 1)): node_id is \"1\": the node in data_dir has 2 "
                        + "(\(data)/identity); correct the configuration, "),
                "\(errors)")
        }

        /// Only one file was edited. On its own, the node would found a separate cluster.
        @Test func changedFoundingMembersAreRefused() throws {
            let files = try ClusterFiles(.three)
            let config = files.config(of: 2)
            #expect(try Program.run(["init", "--config", config]).exitCode == 0)
            try files.forgetOthers(of: 2)
            let result = try Program.run(["serve", "--config", config])
            #expect(result.exitCode == 1)
            #expect(
                result.errors
                    == "holdfast serve: \(config): members is \"2\": the node in data_dir was "
                    + "initialised to found a cluster with the members 1, 2, 3 "
                    + "(\(files.dataFolder(of: 2))/identity); restore these node_ids, or move "
                    + "the directory away and initialise the node again\n")
        }

        @Test func bootstrappedNodeTakesItsMembersFromTheLog() throws {
            try withCluster(.three) { cluster in
                try cluster.process(2).signal(SIGTERM)
                _ = try cluster.process(2).wait()
                try cluster.files.forgetOthers(of: 2)
                try cluster.start(2)
                try cluster.awaitReady()
                let answer = try cluster.send(.get("/cluster/status"), to: 2)
                #expect(answer["members"]?[2]?["node_id"]?.text == "3")
            }
        }

        /// The directory is a link to itself, so not even root can enter it.
        @Test(arguments: ["init", "serve"])
        func unreadableDataDirectoryIsRefused(_ command: String) throws {
            let files = try ClusterFiles(.one)
            let data = files.dataFolder(of: 1)
            try FileManager.default.createSymbolicLink(
                atPath: data, withDestinationPath: data)
            let errors = try refusal(command, of: files)
            #expect(
                errors.contains("\(files.config(of: 1)): data_dir is \"\(data)\": "), "\(errors)")
            #expect(errors.contains("Too many levels of symbolic links"), "\(errors)")
        }

        @Test func damagedIdentityFileIsRefused() throws {
            let files = try initialised()
            try files.folder.write("{}", to: "node-1/data/identity")
            let errors = try refusal(of: files)
            #expect(errors.contains("\(files.dataFolder(of: 1))/identity is damaged"))
        }

        @Test(
            arguments: [
                ("shards/03.sqlite", nil, "shards/03.sqlite is damaged: there is no such"),
                ("shards/system.sqlite", "x", "shards/system.sqlite is damaged"),
                ("wal/00000000000000000001.wal", nil, "wal: the log is missing"),
                ("wal/00000000000000000001.wal", "x", "00000000000000000001.wal is damaged"),
            ] as [(String, String?, String)])
        func missingOrDamagedFileIsNamed(
            _ name: String, contents: String?, message: String
        ) throws {
            let files = try initialised()
            let file = "\(files.dataFolder(of: 1))/\(name)"
            try FileManager.default.removeItem(atPath: file)
            if let contents { try files.folder.write(contents, to: "node-1/data/\(name)") }
            let errors = try refusal(of: files)
            #expect(errors.contains(message), "\(errors)")
            #expect(errors.contains("\(files.dataFolder(of: 1))/"), "\(errors)")
        }

        @Test func worldReadableSecretCausesAWarning() throws {
            let files = try initialised()
            try files.folder.write(
                String(repeating: "c", count: 32), to: "cluster-secret", permissions: 0o644)
            let other = try ListeningSocket(at: .loopback(files.httpPort(of: 1)))
            let errors = try refusal(of: files, saying: "{")
            #expect(errors.contains("a secret file is world-readable"))
            #expect(errors.contains("../cluster-secret"))
            withExtendedLifetime(other.address) {}
        }

        @Test(arguments: ["http_listen", "raft_listen"])
        func portInUseIsNamed(_ key: String) throws {
            let files = try initialised()
            let port = key == "http_listen" ? files.httpPort(of: 1) : files.raftPort(of: 1)
            let other = try ListeningSocket(at: .loopback(port))
            let errors = try refusal(of: files)
            #expect(
                errors.contains("\(files.config(of: 1)): \(key) is \"127.0.0.1:\(port)\": "),
                "\(errors)")
            #expect(errors.contains("Address already in use"))
            withExtendedLifetime(other.address) {}
        }

        @Test func processThatLocksTheDataDirectoryIsNamed() throws {
            try withCluster(.one) { cluster in
                let errors = try refusal(of: cluster.files)
                #expect(errors.contains("data_dir is \"\(cluster.files.dataFolder(of: 1))\": "))
                let holder = try cluster.process(1).pid
                #expect(errors.contains("process \(holder) uses this directory"), "\(errors)")
                #expect(try cluster.send(.get("/readyz"), to: 1).status == 200)
            }
        }

        /// One node has another secret. The others keep working.
        @Test func wrongClusterSecretIsLoggedAtBothEnds() throws {
            let cluster = try TestCluster(.three, .bySilence)
            try cluster.startAll()
            try cluster.kill([3])
            try cluster.files.folder.write(String(repeating: "x", count: 32), to: "odd-secret")
            try cluster.files.rewrite(
                3, settings: ["cluster_secret_file": #""../odd-secret""#])
            try cluster.start(3)
            try cluster.awaitReady([1, 2])
            for (node, peer) in [(1, "3"), (2, "3"), (3, "1"), (3, "2")] {
                _ = try eventually("node \(node) tells of node \(peer)'s secret") {
                    try cluster.log(of: node).contains { line in
                        line["peer"]?.text == peer
                            && line["reason"]?.text?.contains("different cluster secret") == true
                    } ? true : nil
                }
            }
            #expect(try cluster.send(.get("/readyz"), to: 3).status == 503)
        }
    }
}
