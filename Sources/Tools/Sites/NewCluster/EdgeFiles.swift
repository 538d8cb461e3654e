/// Writes the files that tell the edge (nginx or HAProxy in front of the nodes) the nodes of each
/// group. Groups are separate clusters behind one address. The rules that choose a group are in
/// `cluster-configs/edge`, and they use the names that these files define.
struct EdgeFiles {
    /// `HOST:PORT` of the nodes, by group.
    let groups: [[String]]

    var files: [NewCluster.File] {
        [
            NewCluster.File(path: "edge/holdfast-groups.conf", text: nginx),
            NewCluster.File(path: "edge/haproxy-groups.cfg", text: haproxy),
        ]
    }

    private var nginx: String {
        var text = """
            # The nodes of all groups, written by `holdfast new-cluster`. holdfast-http.conf
            # includes this file if it is beside nginx.conf.

            # For a group that is missing here, group 0 answers 404 or 421.
            map $holdfast_group $holdfast_upstream {
                default holdfast_0;
            \(groups.indices.dropFirst().map { "    \($0) holdfast_\($0);\n" }.joined())\
                any holdfast_any;
            }

            # Every node twice: the second time for when all have just failed a request.

            """
        for (group, nodes) in groups.enumerated() {
            text += Self.upstream("holdfast_\(group)", ofGroup: nodes) + "\n"
        }
        let first = groups[0].map { "\($0) fail_timeout=10s" }
        let later = groups.dropFirst().joined().map { "\($0) fail_timeout=10s backup" }
        return text + "# For calls that any group may answer.\n"
            + Self.upstream("holdfast_any", first + later)
    }

    /// Lists each node twice. nginx avoids a node for 10 s after a failure, and uses the `backup`
    /// lines only while it avoids all of them.
    static func upstream(_ name: String, ofGroup nodes: [String]) -> String {
        upstream(
            name, nodes.map { "\($0) fail_timeout=10s" } + nodes.map { "\($0) backup max_fails=0" })
    }

    private static func upstream(_ name: String, _ servers: [String]) -> String {
        // A zone is nginx's shared memory for the upstream. It can't be called `holdfast`, because
        // the cache's zone has that name. It gets more than 1 MiB, because it needs at least eight
        // pages, and on Arm a page can have 64 KiB.
        """
        upstream \(name) {
            zone \(name == "holdfast" ? "holdfast_nodes" : name) \(1_024 + 2 * servers.count)k;
        \(servers.map { "    server \($0);\n" }.joined())    keepalive 512;
            keepalive_timeout 500ms;
        }

        """
    }

    private var haproxy: String {
        var text = "# The nodes of all groups, written by `holdfast new-cluster`.\n"
        for (group, addresses) in groups.enumerated() {
            let nodes = Array(zip(1..., addresses))
            text += "\nbackend nodes-\(group) from nodes\n"
            for (id, address) in nodes { text += "    server node-\(id) \(address) tcp-ut 1s\n" }
            for (id, address) in nodes {
                text += "    server any-\(id) \(address) backup no-check tcp-ut 1s\n"
            }
            for kind in ["slow", "orders", "streams"] {
                text += "\nbackend \(kind)-\(group) from \(kind)\n"
                for (id, address) in nodes {
                    text += "    server node-\(id) \(address) track nodes-\(group)/node-\(id)"
                    text += kind == "slow" ? " tcp-ut 2s\n" : "\n"
                }
            }
        }
        return text
    }
}
