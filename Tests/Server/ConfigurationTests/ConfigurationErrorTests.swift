import NodeDirectory
import Primitives
import Testing

// Which configurations are refused, and how. An operator reads these errors at 3 a.m.

@Suite struct ConfigurationErrorTests {
    @Test(
        arguments: [
            "cluster_id", "node_id", "data_dir", "http_listen", "raft_listen", "http_url",
            "cluster_secret_file",
        ])
    func aMissingKeyIsNamed(_ key: String) {
        let error = refusal([key: nil])
        #expect(error?.description == "/etc/holdfast/node.json: \(key): is missing")
    }

    @Test func aMissingNestedKeyIsNamed() {
        #expect(refusal(["payment_provider": nil])?.key == "payment_provider.kind")
        let error = refusal(["members": "[{\"node_id\": 2, \"raft_address\": \"a:1\"}]"])
        #expect(error?.key == "members[0].http_url")
        #expect(error?.reason == .missing)
    }

    @Test func anUnknownKeyIsRefused() {
        let error = refusal(["election_timeout": "5"])
        #expect(error?.key == "election_timeout")
        #expect(error?.value == "5")
        guard case .unknownKey(let allowed) = error?.reason else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(allowed.contains("election_timeout_min_ms") && allowed.contains("members"))
        #expect(refusal(["cluster_secrets": "\"0123456789abcdef\""])?.value == nil)
    }

    @Test(
        arguments: [
            ("hold_ttl_seconds", "{\"minimum\": 1}", "hold_ttl_seconds.minimum"),
            ("api_keys", "[{\"name\": \"a\", \"key\": \"b\"}]", "api_keys[0].sha256"),
            (
                "payment_provider",
                """
                {"kind": "simulated", "url": "http://a:1", "webhook_secret_file": "hook", "x": 1}
                """, "payment_provider.x"
            ),
        ])
    func aBadNestedKeyIsNamed(_ key: String, value: String, keyPath: String) {
        #expect(refusal([key: value])?.key == keyPath)
    }

    @Test(
        arguments: [
            ("node_id", "\"1\"", "must be a whole number"),
            ("shards", "1.5", "must be a whole number"),
            ("shards", "null", "must be a whole number"),
            ("http_listen", "8102", "must be a string"),
            ("data_dir", "\"\"", "must be a string"),
            ("open_sales", "\"yes\"", "must be true or false"),
            ("members", "{}", "must be a list of objects"),
            ("hold_ttl_seconds", "600", "must be an object"),
            ("leader_routing", "\"proxy\"", "must be one of redirect, forward, forward_keyed"),
            ("log_level", "3", "must be one of error, warn, info, debug"),
            ("cluster_id", "\"0011\"", "must be 32 lowercase hexadecimal digits"),
            (
                "cluster_id", "\"00112233445566778899AABBCCDDEEFF\"",
                "must be 32 lowercase hexadecimal digits"
            ),
        ])
    func aValueOfTheWrongTypeIsRefused(_ key: String, value: String, message: String) {
        let error = refusal([key: value])
        #expect(
            error?.description == "/etc/holdfast/node.json: \(key) is \(value): \(message)")
    }

    @Test(arguments: ["[7]", "[{}, null]"])
    func anInvalidMemberIsRefused(_ members: String) {
        #expect(refusal(["members": members])?.key.hasPrefix("members[") == true)
    }

    @Test(
        arguments: [
            ("node_id", "0", 1...65_535), ("node_id", "65536", 1...65_535),
            ("shards", "65", 1...64), ("heartbeat_ms", "9", 10...1_000),
            ("seatmap_max_age_seconds", "16", 5...15),
            ("header_bytes_max", "65536", 1_024...65_535),
        ] as [(String, String, ClosedRange<Int64>)])
    func aNumberOutOfRangeIsRefused(_ key: String, value: String, range: ClosedRange<Int64>) {
        let error = refusal([key: value])
        #expect(error?.key == key)
        #expect(error?.value == value)
        #expect(error?.reason == .outOfRange(range))
        let message = "must be from \(range.lowerBound) to \(range.upperBound)"
        #expect(error?.description.hasSuffix("\(key) is \(value): \(message)") == true)
    }

    @Test(
        arguments: [
            "", "8102", ":8102", "host:", "host:65536", "host:+1", "host:1:2", "[::1]", "::1:80",
            "a b:80", "host:80/", "[]:80",
        ])
    func anInvalidListenAddressIsRefused(_ address: String) {
        #expect(refusal(["http_listen": "\"\(address)\""])?.key == "http_listen")
        #expect(refusal(["raft_listen": "\"\(address)\""])?.key == "raft_listen")
    }

    @Test func aMemberWithPortZeroIsRefused() {
        let members = sampleKeys["members"]?.replacing("b:9102", with: "b:0")
        #expect(refusal(["members": members])?.key == "members[1].raft_address")
    }

    @Test(
        arguments: [
            "", "127.0.0.1:8102", "ftp://a", "http://", "http://a/", "http://a:80/path",
            "http://a:0", "http://a?x", "http://a b", "http://[::1",
        ])
    func anInvalidHTTPURLIsRefused(_ url: String) {
        #expect(refusal(["http_url": "\"\(url)\""])?.key == "http_url")
    }

    /// A client may connect through a proxy that speaks TLS, but the node's own calls can't.
    @Test(arguments: ["https://pay.example.org", "https://127.0.0.1:10100", "https://[::1]:1"])
    func anHTTPSProviderURLIsRefused(_ url: String) {
        let provider = sampleKeys["payment_provider"]?
            .replacing("http://127.0.0.1:10100", with: url)
        #expect(
            refusal(["payment_provider": provider])?.description
                == "/etc/holdfast/node.json: payment_provider.url is \"\(url)\": must be "
                + "http://host:port without a path; this version can't use TLS to a provider")
    }

    @Test(
        arguments: [
            ("election_timeout_min_ms", "199", "at least 4 times heartbeat_ms, 200"),
            ("election_timeout_max_ms", "300", "must exceed election_timeout_min_ms"),
            ("staleness_max_ms", "99", "at least 2 times heartbeat_ms, 100"),
            ("hold_ttl_seconds", "{\"min\":601}", "must have min <= default <= max"),
            ("hold_ttl_seconds", "{\"max\":599}", "must have min <= default <= max"),
            ("url_bytes_max", "16385", "must not exceed header_bytes_max"),
            ("body_bytes_max", "16777216", "must not exceed import_bytes_max"),
            ("node_id", "4", "no member has this node_id"),
            (
                "http_url", "\"http://other:8102\"",
                "must match this node's http_url in members, http://127.0.0.1"
            ),
            ("raft_listen", "\"127.0.0.1:8102\"", "must differ from http_listen"),
            ("members", "[]", "must be a list of 1 to 7"),
        ])
    func contradictoryValuesAreRefused(_ key: String, value: String, message: String) {
        let error = refusal([key: value, "import_bytes_max": "16777215"])
        #expect(error?.key == key)
        #expect(error?.description.contains("\(key) is \(value): ") == true)
        #expect(error?.description.contains(message) == true)
    }

    /// A follower could not forward a larger import.
    @Test func importsMustFitAForward() {
        let error = refusal(["leader_routing": "\"forward\"", "import_bytes_max": "16777217"])
        #expect(error?.key == "import_bytes_max")
        #expect(refusal(["import_bytes_max": "16777217"]) == nil)
    }

    /// The other nodes would dial themselves.
    @Test(arguments: ["0.0.0.0:9103", "[::]:9103"])
    func aWildcardMemberAddressIsRefused(_ address: String) {
        let error = refusal(["members": sampleKeys["members"]?.replacing("c:9103", with: address)])
        #expect(error?.key == "members")
        #expect(error?.description.contains("other nodes can't reach it") == true)
        let members = sampleKeys["members"]?.replacing("c:9103", with: "10.0.0.0:9103")
        #expect(refusal(["members": members]) == nil)
    }

    @Test(
        arguments: [
            ("\"node_id\": 3", "\"node_id\": 1", "two members have the same node_id, 1"),
            ("c:9103", "a:9101", "two members have the same raft_address, a:9101"),
            (
                "http://127.0.0.1:8103", "http://127.0.0.1:8101",
                "two members have the same http_url, http://127.0.0.1:8101"
            ),
        ])
    func duplicateMembersAreRefused(_ text: String, other: String, message: String) {
        let error = refusal(["members": sampleKeys["members"]?.replacing(text, with: other)])
        #expect(error?.key == "members")
        #expect(error?.reason == .inconsistent(message))
    }

    @Test func tooManyMembersAreRefused() {
        let error = refusal(["members": sampleMembers(8)])
        #expect(error?.key == "members")
        #expect(error?.reason == .badForm(expected: "a list of 1 to 7"))
        #expect(error?.value?.count == 121)
        #expect(refusal(["members": sampleMembers(7)]) == nil)
    }

    @Test func aDuplicateAPIKeyIsRefused() {
        let twos = String(repeating: "2", count: 64)
        let ones = String(repeating: "1", count: 64)
        func keys(
            _ first: (String, String), _ second: (String, String), role: String = "admin"
        ) -> String {
            let keys = [(first, "admin"), (second, role)].map { key, role in
                "{\"name\": \"\(key.0)\", \"sha256\": \"\(key.1)\", \"role\": \"\(role)\"}"
            }
            return "[\(keys.joined(separator: ","))]"
        }
        // One holder's old key and new key may share a name.
        #expect(refusal(["api_keys": keys(("a", twos), ("a", ones))]) == nil)
        let sameName = refusal(["api_keys": keys(("a", twos), ("a", ones), role: "buyer")])
        #expect(sameName?.reason == .inconsistent("the keys named a have different roles"))
        let sameKey = refusal(["api_keys": keys(("a", twos), ("b", twos))])
        #expect(sameKey?.reason == .inconsistent("b is listed twice with the same key"))
        let noDigest = refusal(["api_keys": keys(("a", twos), ("b", "00"))])
        #expect(noDigest?.key == "api_keys[1].sha256")
        // The value may be the key itself.
        #expect(noDigest?.value == nil)
    }

    @Test func errorsDoNotRevealSecrets() {
        let changes = ["cluster_secret_file": nil, "cluster_secret": "\"too short\""]
        let error = refusal(changes)
        #expect(
            error?.description == "/etc/holdfast/node.json: cluster_secret: "
                + "must be at least 16 bytes, but has 9")
        let file = refusal([:], files: ["/etc/holdfast/../cluster-secret": "hush\n\n"])
        #expect(
            file?.description == "/etc/holdfast/node.json: cluster_secret_file: "
                + "must be at least 16 bytes, but has 4")
    }

    @Test func givingTheSecretInTwoWaysIsRefused() {
        let error = refusal(["cluster_secret": "\"0123456789abcdef\""])
        #expect(error?.key == "cluster_secret_file")
    }

    @Test func aMissingSecretFileIsNamed() {
        let error = refusal(["cluster_secret_file": "\"gone\""])
        #expect(error?.key == "cluster_secret_file")
        #expect(error?.value == "\"gone\"")
        let cause = DiskError(operation: "open", path: "/etc/holdfast/gone", errno: 2)
        #expect(error?.reason == .unreadable(cause))
        #expect(error?.description.contains("open /etc/holdfast/gone: No such") == true)
    }

    @Test func aMissingConfigurationFileIsAnError() {
        #expect(throws: ConfigurationError.self) {
            try NodeConfiguration(file: "nowhere.json") { path throws(DiskError) in
                throw DiskError(operation: "open", path: path, errno: 2)
            }
        }
    }

    @Test(
        arguments: [
            ("{\n  \"node_id\": 1,\n  \"node_id\": 2\n}", "line 3, column 13: is given twice"),
            ("{\n\"shards\": 8\n\"x\": 1}", "line 3, column 1: is malformed"),
            ("{", "line 1, column 2: is malformed"),
            (
                "{ // \u{201C}a\u{201D}\n \u{201C}shards\u{201D}: 8}",
                "line 2, column 2: is malformed at byte 14: unexpected character, U+201C LEFT"
            ),
        ])
    func invalidJSONIsRefused(_ text: String, message: String) {
        let error = #expect(throws: ConfigurationError.self) { try load(text: text) }
        #expect(error?.description.contains(message) == true, "\(String(describing: error))")
    }

    @Test func anInvisibleCharacterIsNamed() {
        let error = refusal(["http_listen": "\"127.0.0.1:8102\u{A0}\""])
        #expect(error?.description.contains(", which contains U+00A0 NO-BREAK SPACE: ") == true)
    }

    @Test(arguments: ["[]", "7", "\"{}\""])
    func aRootThatIsNotAnObjectIsRefused(_ text: String) {
        let error = #expect(throws: ConfigurationError.self) { try load(text: text) }
        #expect(error?.reason == .wrongType(expected: "an object"))
    }
}
