import NodeDirectory
import Primitives

/// The configuration of the second of three members, or of a single node.
/// - Parameter settings: further keys, with values as JSON.
func sampleConfiguration(
    of node: Int = 2, among memberCount: Int = 3, _ settings: [String: String] = [:]
) throws(ConfigurationError) -> NodeConfiguration {
    func url(_ node: Int) -> String { "\"http://127.0.0.1:\(8_100 + node)\"" }
    let members = zip(1...memberCount, ["a", "b", "c"]).map { node, host in
        #"{"node_id": \#(node), "raft_address": "\#(host):\#(9_100 + node)", "#
            + #""http_url": \#(url(node))}"#
    }
    let keys = [
        "cluster_id": #""00112233445566778899aabbccddeeff""#, "node_id": "\(node)",
        "data_dir": #""data""#, "http_listen": #""127.0.0.1:0""#,
        "raft_listen": #""127.0.0.1:0""#, "http_url": url(node),
        "members": "[\(members.joined(separator: ","))]",
        "cluster_secret": #""sixteen bytes ok""#, "payment_provider": #"{"kind": "none"}"#,
    ].merging(settings) { $1 }
    let text = keys.map { "\"\($0)\": \($1)" }.joined(separator: ",\n")
    return try NodeConfiguration(file: "node.json") { _ in Array("{\(text)}".utf8) }
}
