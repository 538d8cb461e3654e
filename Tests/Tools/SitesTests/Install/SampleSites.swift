import CommandSupport
import SystemIO

@testable import Sites

extension SiteFiles {
    /// The folder that `holdfast new-cluster` writes for three machines.
    init(payments: String) throws {
        let line = """
            --payments \(payments) --node 10.0.0.1 --node 10.0.0.2 --node 10.0.0.11 \
            --domain tickets.example.org --webhooks https://shop.example.org/hooks
            """
        let cluster = try NewCluster(
            ParsedArguments(
                line.split(separator: " ").map(String.init), NewClusterCommand.command.syntax))
        self.init(name: "tickets", files: [:])
        for file in cluster.keyFiles + cluster.files + cluster.daemonFiles {
            self[file.path] = Array(file.text.utf8)
        }
        for file in cluster.site?.files(for: cluster) ?? [] {
            self["edge/\(file.path)"] = Array(file.text.utf8)
        }
    }

    mutating func edit(_ path: String, _ old: String, _ new: String) {
        self[path] = self[path].map { Array($0.asText.replacing(old, with: new).utf8) }
    }
}

extension SiteView {
    /// A site whose nodes run with the files of this folder.
    init(running folder: SiteFiles) throws {
        self.init(folder: folder.files, members: try folder.members(adding: nil))
        for id in folder.nodeIDs {
            machines[id] = Machine(
                files: folder.machineFiles(of: id), copy: folder.files, running: [.node: .init()])
        }
    }
}
