import HTTPProtocol

// The parts of a `node.json` that both `new-cluster` and `new-node` write.

extension NewCluster.Node {
    /// The comment at the top of the file.
    func heading(by command: String) -> String {
        """
        // Node \(id), written by `holdfast \(command)`. For all other settings, see
        // /usr/share/holdfast/Sources/Documentation/Reference/Settings.md.
        """
    }

    /// The settings that differ from node to node.
    func ownSettings(dataDirectory: String) -> String {
        """
            "node_id": \(id),
            "data_dir": \(JSONValue.string(dataDirectory).line),

            // Where this node listens, and where clients reach it.
            "http_listen": "\(listeningHost):\(port)",
            "raft_listen": "\(listeningHost):\(raftPort)",
            "http_url": "\(url)",

        """
    }

    /// Its element of `members`.
    var entry: String { Self.entry(id: id, raftAddress: raftAddress, url: url) }

    static func entry(id: Int, raftAddress: String, url: String) -> String {
        """
                {
                    "node_id": \(id),
                    "raft_address": \(JSONValue.string(raftAddress).line),
                    "http_url": \(JSONValue.string(url).line),
                },

        """
    }
}

extension JSONValue {
    /// The lines of a setting with this value. Each element of a list gets its own line.
    func setting(_ key: String) -> String {
        guard case .array(let elements) = self else { return "    \"\(key)\": \(line),\n" }
        return "    \"\(key)\": [\n" + elements.map { "        \($0.line),\n" }.joined()
            + "    ],\n"
    }

    fileprivate var line: String {
        var bytes: [UInt8] = []
        appendJSON(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }
}
