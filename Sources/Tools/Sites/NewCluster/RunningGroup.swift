import CommandSupport
import HTTPProtocol
import SystemIO

/// Reads what a new group copies from a group that already runs, from a file that `--beside` names.
/// Groups are separate clusters that share a public address and the same keys.
struct RunningGroup {
    var number = 0
    /// How many groups it knows of.
    var groupCount = 1
    /// `HOST:PORT` of its first members.
    var addresses: [String] = []
    /// Nil if it has no payment provider.
    var payments: NewCluster.Payments?
    var trustedProxies: [String] = []
    var origins: [String] = []
    /// The lines that the new group's file takes over.
    var sharedSettings = ""

    /// The settings that `NewCluster` writes itself, or that no other group may have.
    private static let ownSettings: Set = [
        "cluster_id", "group", "groups", "node_id", "data_dir", "http_listen", "raft_listen",
        "http_url", "members", "cluster_secret", "cluster_secret_file", "other_cluster_secret_file",
        "leader_routing", "trusted_proxies",
    ]

    /// Reads a node's configuration, but not the secrets that it names, which may be elsewhere.
    /// - Parameter watchesWebhooks: whether the new group gets a webhook program to watch.
    init(configuration path: String, watchesWebhooks: Bool = false) throws(CommandError) {
        guard let file = try? JSONValue(parsing: Self.contents(path), dialect: .configuration),
            case .object(let settings) = file, case .array(let members)? = file["members"]
        else { throw CommandError("\(path) can't be read as a node's configuration") }
        number = Int(file["group"]?.integer ?? 0)
        groupCount = Int(file["groups"]?.integer ?? 1)
        for member in members {
            guard let url = member["http_url"]?.text.flatMap({ HTTPURL($0) }) else {
                throw CommandError("\(path) has a member without a valid http_url")
            }
            addresses.append("\(url.host.contains(":") ? "[\(url.host)]" : url.host):\(url.port)")
        }
        payments = NewCluster.Payments(rawValue: file["payment_provider"]?["kind"]?.text ?? "")
        if case .array(let proxies)? = file["trusted_proxies"] {
            trustedProxies = proxies.compactMap(\.text)
        }
        origins = file.list("cors_origins").compactMap(\.text)
        sharedSettings = "    // The same as in group \(number).\n"
        for setting in settings where !Self.ownSettings.contains(setting.key) {
            // The new group writes this setting itself, with the address of its own payment
            // program.
            if setting.key == "payment_provider", payments != nil { continue }
            var value = setting.value
            if setting.key == "watch", !watchesWebhooks {
                value = .array(file.list("watch").filter { $0.text != "webhooks" })
            }
            sharedSettings += value.setting(setting.key)
        }
    }

    /// Reads the file that `--kubernetes` wrote.
    init(manifest path: String) throws(CommandError) {
        let text = String(decoding: try Self.contents(path), as: UTF8.self)
        let digests = text.split(separator: "\n").filter {
            $0.hasPrefix("  ") && $0.prefix { $0 != ":" }.hasSuffix("_KEY_SHA256")
        }
        guard !digests.isEmpty else { throw CommandError("\(path) has no digests of keys") }
        let provider = text.split(separator: "\n").filter {
            $0.hasPrefix("  \(NewCluster.providerKey):")
        }
        sharedSettings = (digests + provider).joined(separator: "\n")
    }

    private static func contents(_ path: String) throws(CommandError) -> [UInt8] {
        guard let bytes = try? readFile(path) else { throw CommandError("\(path) can't be read") }
        return bytes
    }
}
