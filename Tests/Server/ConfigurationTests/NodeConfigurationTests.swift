import API
import NodeDirectory
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import SystemIO
import Telemetry
import Testing

@Suite struct NodeConfigurationTests {
    @Test func settingsAreReadFromTheFile() throws {
        let configuration = try load([
            "shards": "16", "leader_routing": "\"forward\"", "open_sales": "true",
            "log_level": "\"debug\"", "heartbeat_ms": "20", "election_timeout_min_ms": "80",
            "election_timeout_max_ms": "160", "disconnect_timeout_ms": "30",
            "hold_ttl_seconds": "{\"min\": 60, \"default\": 300, \"max\": 600}",
            "http_loops": "2", "body_bytes_max": "1024", "queue_depth_max": "16",
            "open_monitoring": "false",
        ])
        #expect(
            configuration.clusterID == ClusterID(0x0011_2233_4455_6677_8899_aabb_ccdd_eeff))
        #expect(configuration.nodeID == NodeID(2))
        #expect(configuration.httpListen == "127.0.0.1:8102")
        #expect(configuration.raftListen == "127.0.0.1:9102")
        #expect(configuration.httpURL == "http://127.0.0.1:8102")
        #expect(configuration.members.map(\.id.rawValue) == [1, 2, 3])
        #expect(configuration.members.map(\.raftAddress) == ["a:9101", "b:9102", "c:9103"])
        #expect(configuration.shardCount == 16)
        #expect(configuration.api.leaderRouting == .forward)
        #expect(configuration.api.openSales)
        #expect(!configuration.api.openMonitoring)
        #expect(configuration.logLevel == .debug)
        #expect(configuration.elections.heartbeat == Milliseconds(20))
        #expect(configuration.elections.timeoutMin == Milliseconds(80))
        #expect(configuration.elections.timeoutMax == Milliseconds(160))
        #expect(configuration.elections.disconnect == Milliseconds(30))
        let ttl = HoldTTL(minSeconds: 60, defaultSeconds: 300, maxSeconds: 600)
        #expect(configuration.api.holdTTL == ttl)
        #expect(configuration.httpLoops == 2)
        #expect(configuration.api.bodyBytesMax == 1_024)
        #expect(configuration.core.queueDepthMax == 16)
    }

    @Test func omittedSettingsHaveDefaults() throws {
        let configuration = try load()
        #expect(configuration.shardCount == 8)
        #expect(configuration.api.leaderRouting == .forwardKeyed)
        #expect(!configuration.api.openSales)
        #expect(configuration.api.openMonitoring)
        #expect(configuration.logLevel == .info)
        #expect(configuration.elections.heartbeat == Milliseconds(50))
        #expect(configuration.api.holdTTL.defaultSeconds == 600)
        #expect(configuration.api.venueBodyBytesMax == 16 * 1_024 * 1_024)
        #expect(configuration.warnings.isEmpty)
    }

    @Test(arguments: ["history_days", "doubt_wait_seconds"])
    func limitsThatLoseDataAreForeverUnlessSet(key: String) throws {
        #expect(try load([key: "\"forever\""]) == load())
        #expect(try load([key: "400"]) != load())
        #expect(
            refusal([key: "\"always\""])?.reason
                == .wrongType(expected: "a whole number, or \"forever\""))
    }

    @Test func apiKeysAreRead() throws {
        let digest = SHA256.digest(Array("secret key".utf8))
        let text = Hex.encode(digest.bytes)
        let configuration = try load([
            "api_keys": """
            [{"name": "shop", "sha256": "\(text)", "role": "buyer"},
             {"name": "ops", "sha256": "\(String(repeating: "0f", count: 32))",
              "role": "operator"},
             {"name": "prometheus", "sha256": "\(String(repeating: "1f", count: 32))",
              "role": "monitoring"}]
            """
        ])
        #expect(configuration.api.keys.map(\.name) == ["shop", "ops", "prometheus"])
        #expect(configuration.api.keys.map(\.role.rawValue) == ["buyer", "operator", "monitoring"])
        #expect(configuration.api.keys.first?.digest == digest)
    }

    @Test func secretFilesAreReadWithoutTheirLineFeed() throws {
        let configuration = try load()
        #expect(configuration.clusterSecret.bytes == Array("0123456789abcdef".utf8))
        #expect(configuration.payments.webhookSecret?.bytes == Array("fedcba9876543210".utf8))
        #expect(configuration.payments.provider == .simulated)
        #expect(configuration.payments.url == "http://127.0.0.1:10100")
    }

    /// Only the kind needs changing in a copied file. The warning keeps it from being forgotten.
    @Test func havingNoPaymentProviderGivesAWarning() throws {
        let provider = #"{"kind": "none", "url": "http://127.0.0.1:10100"}"#
        let configuration = try load(["payment_provider": provider])
        #expect(configuration.payments.url == nil)
        #expect(configuration.payments.webhookSecret == nil)
        #expect(configuration.warnings.contains { $0.contains("payment_provider.kind is none") })
    }

    /// The secret that a node of version 0.1 reads from the same file must not change.
    @Test(arguments: [
        ("0123456789abcdef\r\n", "0123456789abcdef\r", "line 1, column 17: U+000D CARRIAGE RETURN"),
        ("0123456789abcdef \n", "0123456789abcdef ", "line 1, column 17: U+0020 SPACE"),
        ("\u{FEFF}0123456789abcdef", "\u{FEFF}0123456789abcdef", "U+FEFF BYTE ORDER MARK"),
        (
            "0123456789\u{A0}abcdef", "0123456789\u{A0}abcdef",
            "line 1, column 11: U+00A0 NO-BREAK SPACE"
        ),
    ])
    func aSecretIsRecognisedHoweverItWasSaved(_ file: String, _ former: String, _ warning: String)
        throws
    {
        var files = sampleFiles
        files["/etc/holdfast/hook"] = file
        let configuration = try load(files: files)
        let secret = try #require(configuration.payments.webhookSecret)
        #expect(secret.bytes == Array(former.utf8))
        #expect(
            secret.saved.text
                == Array(
                    file.contains("\u{A0}") ? "0123456789 abcdef".utf8 : "0123456789abcdef".utf8))
        #expect(
            configuration.warnings.contains { $0.contains(warning) }, "\(configuration.warnings)")
        #expect(configuration.api.webhookSecrets.count == 2)
    }

    @Test func aConfigurationAsEditorsSaveItIsReadOrItsFaultIsNamed() throws {
        let members = sampleKeys.map { "\"\($0.key)\": \($0.value)" }.joined(separator: ",\r\n")
        let text = "{\(members)}"
        func read(_ bytes: [UInt8]) -> String {
            do {
                let configuration = try NodeConfiguration(file: "/etc/holdfast/node.json") {
                    path throws(DiskError) in
                    path.hasSuffix(".json") ? bytes : Array((sampleFiles[path] ?? "").utf8)
                }
                return configuration.nodeID == NodeID(2) ? "read" : "misread"
            } catch {
                return "\(error)"
            }
        }
        #expect(read(Array("\u{FEFF}\(text)".utf8)) == "read")
        #expect(read([0xFF, 0xFE] + text.utf8.flatMap { [$0, 0] }).contains("not text in UTF-8"))
        #expect(read(Array(text.replacing(": ", with: ":\u{A0}").utf8)).contains("NO-BREAK SPACE"))
    }

    @Test func theSecretMayBeGivenInline() throws {
        let configuration = try load([
            "cluster_secret_file": nil, "cluster_secret": "\"sixteen bytes ok\"",
        ])
        #expect(configuration.clusterSecret.bytes == Array("sixteen bytes ok".utf8))
    }

    @Test(
        arguments: [
            ("data", "/etc/holdfast/data"), (".", "/etc/holdfast"), ("/var/lib", "/var/lib"),
            ("../data", "/etc/holdfast/../data"),
        ])
    func pathsAreRelativeToTheConfigurationsFolder(given: String, meant: String) throws {
        #expect(try load(["data_dir": "\"\(given)\""]).dataDirectory == meant)
    }

    @Test func trailingBlanksInAFolderNameAreIgnoredUnlessItHasData() throws {
        let blank = ["data_dir": "\"data\u{A0} \""]
        #expect(try load(blank).dataDirectory == "/etc/holdfast/data")
        var files = sampleFiles
        files["/etc/holdfast/data\u{A0} /identity"] = "{}"
        #expect(try load(blank, files: files).dataDirectory == "/etc/holdfast/data\u{A0} ")
    }

    @Test func theFileMayBeNamedWithoutAFolder() throws {
        let members = sampleKeys.map { "\"\($0.key)\": \($0.value)" }.joined(separator: ",")
        let files = [
            "node.json": "{\(members)}", "../cluster-secret": "0123456789abcdef",
            "hook": "fedcba9876543210",
        ]
        let configuration = try NodeConfiguration(file: "node.json") { path throws(DiskError) in
            guard let text = files[path] else {
                throw DiskError(operation: "open", path: path, errno: 2)
            }
            return Array(text.utf8)
        }
        #expect(configuration.dataDirectory == "data")
    }

    @Test func theFileMayHaveCommentsAndTrailingCommas() throws {
        let members = sampleKeys.map { "\"\($0.key)\": \($0.value), // why" }
        let text = "// A node.\n{\n\(members.joined(separator: "\n"))\n}\n"
        #expect(try load(text: text) == load())
    }

    @Test(
        arguments: ["[::1]:0", "localhost:8102", "node-1.example.org:80", "0.0.0.0:65535"])
    func validListenAddressesAreAccepted(_ address: String) throws {
        #expect(try load(["http_listen": "\"\(address)\""]).httpListen == address)
    }

    @Test(
        arguments: [
            "http://127.0.0.1:8102", "https://tickets.example.org", "http://[::1]:8102",
            "http://[::1]",
        ])
    func validHTTPURLsAreAccepted(_ url: String) throws {
        let members = sampleKeys["members"]?.replacing("http://127.0.0.1:8102", with: url)
        let configuration = try load(["http_url": "\"\(url)\"", "members": members])
        #expect(configuration.httpURL == url)
    }

    @Test func anEvenNumberOfMembersGivesAWarning() throws {
        let two = """
            [{"node_id": 1, "raft_address": "a:1", "http_url": "http://127.0.0.1:8101"},
             {"node_id": 2, "raft_address": "b:1", "http_url": "http://127.0.0.1:8102"}]
            """
        let configuration = try load(["members": two])
        #expect(configuration.warnings == ["2 members tolerate only as many failures as 1"])
    }

    @Test(
        arguments: [
            ("127.0.0.1", 0), ("localhost", 0), ("[::1]", 0), ("10.0.0.7", 1), ("payments", 1),
        ])
    func aRemoteSimulatedProviderGivesAWarning(_ host: String, _ warnings: Int) throws {
        let provider = sampleKeys["payment_provider"]?.replacing("127.0.0.1", with: host)
        let configuration = try load(["payment_provider": provider])
        #expect(configuration.payments.url == "http://\(host):10100")
        #expect(configuration.warnings.count { $0.contains("tickets for free") } == warnings)
    }

    @Test func ownPaymentsNeedNoProgramAndGiveNoWarning() throws {
        let configuration = try load(["payment_provider": #"{"kind": "own"}"#])
        #expect(configuration.payments.url == nil && !configuration.core.hasPaymentProgram)
        #expect(configuration.warnings.isEmpty)
    }

    /// Balancers keep connections for up to 600 s.
    @Test func theIdleTimeoutExceedsThatOfLoadBalancers() throws {
        #expect(try load().server.idleTimeout > .seconds(600))
    }

    @Test func havingNoKeyThatCanCreateEventsGivesAWarning() throws {
        let configuration = try load(["api_keys": "[]"])
        #expect(configuration.warnings.count == 1)
        #expect(configuration.warnings.first?.contains("organizer") == true)
    }
}

@Test func httpThreadsFollowProcessorsAndMemoryUnlessTheyAreSet() throws {
    func loops(_ processors: Int, _ bytes: Int = 8 << 30) -> Int {
        NodeConfiguration.httpLoops(processors: processors, memoryBytes: bytes)
    }
    #expect([1, 2, 3, 4, 8, 96].map { loops($0) } == [0, 0, 1, 2, 4, 4])
    #expect([loops(8, 900 << 20), loops(8, 2 << 30)] == [0, 2])
    let usual = try load()
    #expect(usual.httpLoops == loops(usableProcessorCount, usual.memoryLimit))
    #expect(try load(["http_loops": "0"]).httpLoops == 0)
}

@Test func theDefaultHTTPThreadsFollowAsManyEventsAsOneThread() throws {
    for loops in ["0", "4"] {
        var configuration = try load(["http_loops": loops])
        configuration.fitBuffers(into: 4 << 30)
        #expect(configuration.api.followedBytesMax == 128 << 20)
    }
}
