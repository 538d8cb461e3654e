import API
import HTTPProtocol
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import Raft
import Wire

// Rules that involve several settings. Each setting was validated on its own when it was read.

extension NodeConfiguration {
    static let membersMax = VoterSets.votersMax

    func check(_ root: ConfigurationObject) throws(ConfigurationError) {
        try checkMembers(root)
        try checkTimes(root)
        try checkSizes(root)
        try checkAPIKeys(root)
        guard group.rawValue < api.groupCount else {
            throw root.error("groups", .inconsistent("must be greater than group"))
        }
        // With port 0, the kernel gives each listener its own port.
        guard httpListen != raftListen || httpListen.hasSuffix(":0") else {
            throw root.error("raft_listen", .inconsistent("must differ from http_listen"))
        }
    }

    private func checkMembers(_ root: ConfigurationObject) throws(ConfigurationError) {
        guard (1...Self.membersMax).contains(members.count) else {
            throw root.error("members", .badForm(expected: "a list of 1 to \(Self.membersMax)"))
        }
        for (position, member) in members.enumerated() {
            let earlier = members[..<position]
            func refuse(_ key: String, _ value: String) -> ConfigurationError {
                root.error(
                    "members", .inconsistent("two members have the same \(key), \(value)"))
            }
            if earlier.contains(where: { $0.id == member.id }) {
                throw refuse("node_id", member.id.description)
            }
            if earlier.contains(where: { $0.raftAddress == member.raftAddress }) {
                throw refuse("raft_address", member.raftAddress)
            }
            if earlier.contains(where: { $0.httpURL == member.httpURL }) {
                throw refuse("http_url", member.httpURL)
            }
        }
        for address in members.flatMap({ [$0.raftAddress, $0.httpURL] })
        where ["0.0.0.0:", "[::]:"].contains(where: {
            address.hasPrefix($0) || address.contains("/\($0)")
        }) {
            throw root.error(
                "members",
                .inconsistent("\(address) is an address to listen on; other nodes can't reach it"))
        }
        guard let own = members.first(where: { $0.id == nodeID }) else {
            throw root.error("node_id", .inconsistent("no member has this node_id"))
        }
        guard own.httpURL == httpURL else {
            throw root.error(
                "http_url",
                .inconsistent("must match this node's http_url in members, \(own.httpURL)"))
        }
    }

    private func checkTimes(_ root: ConfigurationObject) throws(ConfigurationError) {
        let heartbeat = elections.heartbeat.rawValue
        guard elections.timeoutMin.rawValue >= 4 * heartbeat else {
            throw root.error(
                "election_timeout_min_ms",
                .inconsistent("must be at least 4 times heartbeat_ms, \(4 * heartbeat)"))
        }
        // Both are counted in ticks of the core's clock, and must still differ.
        let tick = NodeCoreConfiguration.tick
        guard elections.timeoutMax >= elections.timeoutMin + tick else {
            throw root.error(
                "election_timeout_max_ms",
                .inconsistent(
                    "must exceed election_timeout_min_ms by at least \(tick.rawValue)"))
        }
        guard core.stalenessMax.rawValue >= 2 * heartbeat else {
            throw root.error(
                "staleness_max_ms",
                .inconsistent("must be at least 2 times heartbeat_ms, \(2 * heartbeat)"))
        }
        guard api.holdTTL.minSeconds <= api.holdTTL.defaultSeconds,
            api.holdTTL.defaultSeconds <= api.holdTTL.maxSeconds
        else {
            throw root.error(
                "hold_ttl_seconds", .inconsistent("must have min <= default <= max"))
        }
        guard core.retirement.archiveAge <= core.retirement.purgeAge else {
            throw root.error(
                "history_days", .inconsistent("must not be less than archive_after_days"))
        }
    }

    private func checkSizes(_ root: ConfigurationObject) throws(ConfigurationError) {
        guard server.http.targetBytesMax <= server.http.headBytesMax else {
            throw root.error("url_bytes_max", .inconsistent("must not exceed header_bytes_max"))
        }
        guard api.bodyBytesMax <= api.venueBodyBytesMax else {
            throw root.error("body_bytes_max", .inconsistent("must not exceed import_bytes_max"))
        }
        let forwardedMax = ForwardSender.bodyBytesMax
        guard api.leaderRouting != .forward || api.venueBodyBytesMax <= forwardedMax else {
            throw root.error(
                "import_bytes_max",
                .inconsistent(
                    "must not exceed \(forwardedMax) if leader_routing is \"forward\""))
        }
    }

    private func checkAPIKeys(_ root: ConfigurationObject) throws(ConfigurationError) {
        for (position, key) in api.keys.enumerated() {
            let earlier = api.keys[..<position]
            // `Owner` stores an API key's name and organization as one text, with this separator
            // between them. So a name must not contain it.
            guard !key.name.utf8.contains(Owner.separator) else {
                throw root.error("api_keys", .inconsistent("a name contains the character U+001F"))
            }
            // Two API keys may share a name during a rotation.
            guard !earlier.contains(where: { $0.name == key.name && $0.role != key.role }) else {
                throw root.error(
                    "api_keys", .inconsistent("the keys named \(key.name) have different roles"))
            }
            guard !earlier.contains(where: { $0.digest == key.digest }) else {
                throw root.error(
                    "api_keys", .inconsistent("\(key.name) is listed twice with the same key"))
            }
        }
    }
}
