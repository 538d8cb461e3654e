import API
import NodeDirectory
import SystemIO

/// The instructions and warnings that `holdfast new-node` prints after it has written the files.
extension NewNode {
    func nextSteps(in folder: String, of directory: String) -> String {
        // If the files were written into the folder of `holdfast new-cluster`, which has the
        // administrator's key and the other nodes, the printed command updates that folder too.
        let key = "\(directory)/admin-key"
        let isClusterFolder = FileSystem.exists(key) && SiteFolder(directory).nodeIDs.count > 1
        let options = isClusterFolder ? "\(key) --dir \(directory)" : "admin-key"
        let installation = """
            Once the package and nginx are installed on its machine:
              holdfast-install \(directory) --new-node \(node.id)

            """
        // `holdfast-install` leaves this in a folder that it has installed.
        let isInstalled = FileSystem.exists("\(directory)/installations")
        return """
            \(folder) has the new node's files, with the cluster's secrets, so keep it safe.
            \(isInstalled ? installation : isLocal ? localSteps(folder) : steps(folder))\
            Then add the node, or use `replace ID` instead of `add` to remove member ID as well:
              holdfast cluster add \(node.url) --url \(template.httpURL) --key-file \(options)

            """
    }

    var warnings: [String] {
        var warnings: [String] = []
        if !isLocal, Self.isLoopback(template.httpURL) {
            warnings.append(
                "node \(template.nodeID) is at \(template.httpURL), which another machine can't "
                    + "reach. First move it to an address of its network, then write this folder "
                    + "again")
        }
        if let url = template.payments.url, !isLocal, Self.isLoopback(url), !hasPaymentProgram {
            warnings.append(
                "the new node looks for the payment program at \(url), on its own machine. It "
                    + "can't take payments until one answers there")
        }
        return warnings
    }

    private func localSteps(_ folder: String) -> String {
        """
        To start it on the machine of node \(template.nodeID):
          holdfast init --join --config \(folder)/holdfast/node.json
          holdfast serve --config \(folder)/holdfast/node.json 2> \(folder).log &

        """
    }

    private func steps(_ folder: String) -> String {
        let services = ["holdfast"] + (hasPaymentProgram ? ["holdfast-payments"] : [])
        let copies = services.map { node.copyCommand(of: $0, from: folder) }.joined()
        let lacksKey = hasPaymentProgram && !files.contains { $0.path == "holdfast-payments/key" }
        let keys = """
            Copy `key` and `provider-secret` from a member's /etc/holdfast-payments to the same \
            place.

            """
        return """
            Once the package is installed on its machine:
            \(copies)\(lacksKey ? keys : "")\
              ssh root@\(node.host) systemctl enable --now \(services.joined(separator: " "))

            """
    }
}
