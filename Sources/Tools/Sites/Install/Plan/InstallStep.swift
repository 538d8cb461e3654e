import Primitives

/// A question about the plan that only a machine can answer. It changes nothing.
enum InstallCheck {
    /// Whether the disk has room, and rclone is installed if it is needed.
    case machine(SiteMember, needsRclone: Bool)
    /// Whether the machine's own `holdfast check` accepts these files of its node.
    case node(SiteMember, Files)
    /// Whether its payment program starts with these files.
    case payments(SiteMember, Files)
    /// Whether nginx accepts these sites, and the certificate if it is new.
    case edge(SiteMember, sites: Files, Certificate?, domain: String)
}

/// One change. A run may end between any two steps, or in the middle of one.
enum InstallStep {
    /// What a machine gets in one step.
    struct Update {
        var copy: Files
        var written: Files
        var removed: [String]

        static let origin = "installation "

        /// The machine keeps these lines until the update is complete. They name the files that it
        /// may have written, and the installation that it belongs to.
        var journal: Set<String> {
            let last = copy[SiteFiles.history]?.asText.split(separator: "\n").last
            return written.digests.union(last.map { [Self.origin + $0] } ?? [])
        }
    }

    case saveFolder(written: Files, removed: [String])
    case update(SiteMember, Update)
    case start(SiteMember, Service)
    case restart(SiteMember, Service)
    case foundCluster(SiteMember)
    /// Waits until the machine finds all these nodes ready at once.
    case awaitNodes(SiteMember, [SiteMember])
    case setUpEdge(SiteMember, Certificate?)

    /// Saves the changes of the running cluster, because the source may lack them.
    case saveChanges
    case stop(SiteMember, [Service])
    /// Makes every node's data beside the folder. Until then, the old cluster can be started again.
    case makeData(UnfinishedRestore)
    /// Notes that the folder describes the new cluster.
    case dropDraft
    case sendData(SiteMember)
}

extension InstallStep {
    /// The step's line in the printed plan. Nil if it changes nothing that an operator sees.
    var line: String? {
        switch self {
        case .update(let member, let update):
            let changes =
                update.written.keys.sorted().map { "write \($0)" }
                + update.removed.map { "remove \($0)" } + ["update \(Machine.copyFolder)"]
            return changes.map { "\(member.host): \($0)" }.joined(separator: "\n")
        case .start(let member, let service): return "\(member.host): start \(service.rawValue)"
        case .restart(let member, let service): return "\(member.host): restart \(service.rawValue)"
        case .foundCluster(let member): return "\(member.host): found the cluster"
        case .setUpEdge(let member, let certificate):
            return
                "\(member.host): load the edge\(certificate == nil ? "" : " and its certificate")"
        case .stop(let member, let services):
            return "\(member.host): stop \(services.map(\.rawValue).joined(separator: ", "))"
        case .sendData(let member):
            return "\(member.host): move the data and the backup aside, and restore the node"
        case .saveFolder, .awaitNodes, .saveChanges, .makeData, .dropDraft: return nil
        }
    }
}

extension Files {
    /// One line for each file, by which a later run knows that the file isn't an edit.
    var digests: Set<String> { Set(map { Self.digest(of: $1, at: $0) }) }

    static func digest(of bytes: [UInt8], at path: String) -> String {
        "\(Hex.encode(SHA256.digest(bytes).bytes)) \(path)"
    }

    /// The files below a folder, by their paths in it.
    /// - Parameter folder: ends with a slash.
    func below(_ folder: String) -> Files {
        var files = Files()
        for (path, bytes) in self where path.hasPrefix(folder) {
            files[String(path.dropFirst(folder.count))] = bytes
        }
        return files
    }
}
