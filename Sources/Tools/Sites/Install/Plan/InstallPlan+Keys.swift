import CommandSupport
import HTTPProtocol
import NodeDirectory

extension InstallPlan {
    /// Gives changed API keys and roles a higher version than the machines have. A node that misses
    /// this installation then learns from its peers that its keys are outdated.
    ///
    /// A machine that already has a lower version changes nothing, so its return restarts no other
    /// node.
    mutating func numberKeys() {
        func keys(in file: [UInt8]?) -> Set<[String?]>? {
            let entries = try? ConfigurationText(file ?? [], at: "").settings.list("api_keys")
            return entries.map { list in
                Set(list.map { [$0["sha256"]?.text?.lowercased(), $0["role"]?.text] })
            }
        }
        for (member, machine) in view.included {
            let installed = NodeConfiguration.keysVersion(in: machine.files[Machine.keysVersion])
            let place = SiteFiles.configuration(of: member.id)
            // A machine that is left out may also have missed an edit by hand.
            let beforeEdits = view.included.count < view.members.count ? machine.copy[place] : nil
            let former = [machine.files[Service.node.settings], beforeEdits].compactMap(keys)
            guard former.contains(where: { $0 != keys(in: folder[place]) }),
                installed >= NodeConfiguration.keysVersion(in: folder[SiteFiles.keysVersion])
            else { continue }
            folder[SiteFiles.keysVersion] = Array("\(UInt64(installed) + 1)\n".utf8)
        }
    }
}

extension Machine {
    static let keysVersion = Service.node.settings + NodeConfiguration.keysVersionSuffix
}
