import CommandSupport
import SystemIO

/// Tells the operator which lists of the nodes' addresses are outdated after a change of members.
/// Programs don't learn addresses from the cluster, because anybody with an operator's API key
/// could then change an address, and so receive the programs' own API keys.
struct AddressLists {
    let members: [ClusterStatus.Member]
    /// The cluster's folder (`--dir`), if the command has updated one.
    let folder: SiteFolder?

    var text: String {
        let urls = members.map(\.url)
        let addresses = urls.map { $0.split(separator: "/").last ?? "" }.joined(separator: " ")
        let commas = urls.joined(separator: ",")
        func options(_ name: String) -> String {
            urls.map { "\(name) \($0)" }.joined(separator: " ")
        }
        let inFolder = [
            ("the edge, nginx", "/etc/nginx/sites-available/holdfast", addresses),
            ("each payment program", "/etc/holdfast-payments/settings", options("--node")),
            ("the backup", "/etc/holdfast-backup/settings", commas),
            ("the copy off site, holdfast-offsite", "the backup's file", commas),
            ("webhooks", "/etc/holdfast-webhooks/settings", options("--url")),
        ]
        let others = [
            ("the edge, HAProxy", "/etc/haproxy/haproxy.cfg", addresses),
            ("mail", "/etc/holdfast-mail/settings", options("--url")),
            ("Prometheus", "/etc/prometheus/prometheus.yml", addresses),
            ("your shop's clients", "their own settings, unless they use the edge", commas),
        ]
        var lists = inFolder + others
        var heading =
            "Change these lists of the nodes' addresses, and restart the programs that read them:"
        // If the folder has this file, `holdfast-install` updates the lists in `inFolder`. It
        // exists only for a cluster of one group that has an edge (nginx in front of the nodes).
        if let path = folder?.path, FileSystem.exists("\(path)/edge/domain") {
            lists = others
            heading = """
                \(path) has the new members. Run `holdfast-install \(path)`, and update the domain's
                addresses. If you have any of these programs, change its list and restart it:
                """
        }
        return """
            \(heading)
            \(lists.map { "  \($0), in \($1)\n      \($2)\n" }.joined())\
            With groups, nginx has its list in holdfast-groups.conf, HAProxy in haproxy-groups.cfg,
            and the backup and webhooks of group N in settings@N. For commands, see "Update the
            lists of addresses" in Sources/Documentation/Operations/Runbook/Maintenance.md.

            """
    }
}
