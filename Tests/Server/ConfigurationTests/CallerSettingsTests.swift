import API
import NodeDirectory
import HTTPProtocol
import Testing

private func limits(_ objects: String...) -> [String: String?] {
    ["limits": "[\(objects.joined(separator: ","))]"]
}

@Suite struct CallerSettingsTests {
    @Test func nobodyIsLimitedByDefault() throws {
        #expect(try load().callRules == CallRules())
    }

    @Test func limitsKeepTheirOrder() throws {
        let rules = try load(
            limits(
                #"{"calls": "holds", "by": "user", "quota": 20, "window_seconds": 60}"#,
                #"{"calls": "queue", "by": "user", "quota": 5, "window_seconds": 60}"#,
                #"{"calls": "back_office", "by": "key", "quota": 1, "window_seconds": 1}"#)
        ).callRules
        #expect(
            rules.limits == [
                CallLimit(.holds, by: .user, quota: 20, windowSeconds: 60),
                CallLimit(.queue, by: .user, quota: 5, windowSeconds: 60),
                CallLimit(.backOffice, by: .key, quota: 1, windowSeconds: 1),
            ])
    }

    /// A limit that could never stop anybody is a mistake.
    @Test(arguments: [
        ("reads", "user"), ("commits", "user"), ("back_office", "address"), ("door", "user"),
        ("door", "address"),
    ])
    func aLimitByAnUnavailableKindOfCallerIsRefused(calls: String, caller: String) {
        let object =
            #"{"calls": "\#(calls)", "by": "\#(caller)", "quota": 1, "window_seconds": 1}"#
        #expect(refusal(limits(object))?.key == "limits[0].by")
    }

    @Test(arguments: ["quota", "window_seconds"])
    func aLimitOfZeroIsRefused(_ key: String) {
        let object = #"{"calls": "holds", "by": "user", "quota": 1, "window_seconds": 1}"#
        let error = refusal(
            limits(object, object.replacing("\"\(key)\": 1", with: "\"\(key)\": 0")))
        #expect(error?.key == "limits[1].\(key)")
    }

    @Test func trustedProxiesAreListedAsNetworks() throws {
        let names = #"["10.0.0.0/8", "fd00::/8", "192.0.2.1"]"#
        let rules = try load(["trusted_proxies": names]).callRules
        #expect(
            rules.trustedProxies == ["10.0.0.0/8", "fd00::/8", "192.0.2.1"].map(IPNetwork.init))
        #expect(
            refusal(["trusted_proxies": #"["10.0.0.0/8", "edge"]"#])?.key == "trusted_proxies[1]")
        #expect(refusal(["trusted_proxies": #""10.0.0.0/8""#])?.key == "trusted_proxies")
        #expect(refusal(["trusted_proxies": "[10]"])?.key == "trusted_proxies")
    }

    @Test func corsOriginsMustBeOrigins() throws {
        let api = try load(["cors_origins": #"["https://shop.example"]"#]).api
        #expect(api.corsOrigins == [WebOrigin("https://shop.example")])
        #expect(
            refusal(["cors_origins": #"["https://shop.example/"]"#])?.key == "cors_origins[0]")
    }
}
