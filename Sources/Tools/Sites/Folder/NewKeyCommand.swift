package import CommandSupport
import HTTPProtocol
import SystemIO

/// `holdfast new-key`, which rotates an API key in the folder that `holdfast new-cluster` wrote.
package enum NewKeyCommand {
    private static let description = """
        Replaces one of the keys that `holdfast new-cluster` wrote to DIR. The command writes the
        new key's file, and adds its digest to each node.json in DIR. The old key stays valid, and
        is kept as DIR/NAME-key.old.

        It changes only DIR, and prints the files that it has changed. `holdfast-install DIR` copies
        them to a cluster's machines.
        """

    package static var command: Subcommand {
        Subcommand(
            "new-key", "replace a key in a cluster's folder", description: description,
            parameters: [
                .positional("NAME", "the key's holder")
                    .choices(SiteKey.installedNames + ["mail"]),
                .option("--dir DIR", "the folder that `holdfast new-cluster` wrote").required,
                .option(
                    "--revoke-old",
                    "make no key, but remove the holder's earlier keys. Use it once all callers",
                    "have the new key. NAME-key.old becomes NAME-key.revoked"),
            ],
            examples: [
                "holdfast new-key shop --dir holdfast-cluster",
                "holdfast new-key shop --dir holdfast-cluster --revoke-old",
            ]
        ) { arguments in
            let key = try SiteKey(
                arguments.positionals[0], in: SiteFolder(arguments.required("--dir")))
            let changed = try arguments.has("--revoke-old") ? key.revokeOld() : key.renew()
            writeToStandardOutput(changed.map { "changed \($0)\n" }.joined())
            return ExitCode.success
        }
    }
}

/// A key in a site's folder. Its methods return the paths of the files that the machines need.
struct SiteKey {
    /// The keys of a site that `holdfast-install` sets up. Mail isn't part of its folder.
    static let installedNames = ["admin", "shop", "seller", "backup", "webhooks"]

    static func holder(of name: String) -> String { name == "admin" ? "operations" : name }

    /// The `name` in `api_keys`.
    private let holder: String
    /// Each group has a copy of its programs' keys. Never empty.
    private let files: [String]
    private let oldFile: String
    private let revokedFile: String
    private var configurations: [ConfigurationText] = []

    init(_ name: String, in folder: SiteFolder) throws {
        let parts = [folder] + folder.groups
        switch name {
        case "admin", "shop", "seller": files = ["\(folder.path)/\(name)-key"]
        case "backup", "webhooks", "mail":
            // `--shop` writes everything to `etc`.
            files = (parts.map { "\($0.path)/\(name)" } + ["\(folder.path)/etc"])
                .map { "\($0)/holdfast-\(name)/key" }.filter(FileSystem.isFile)
        default:
            throw CommandError.misused(
                "NAME must be admin, shop, seller, backup, webhooks or mail, not \(name)")
        }
        holder = Self.holder(of: name)
        oldFile = "\(folder.path)/\(name)-key.old"
        revokedFile = "\(folder.path)/\(name)-key.revoked"
        let paths = parts.flatMap { $0.nodeIDs.map($0.configuration) }
        for path in paths + ["\(folder.path)/etc/holdfast/node.json"].filter(FileSystem.isFile) {
            configurations.append(try ConfigurationText(path: path))
        }
        guard !configurations.isEmpty, !files.isEmpty else {
            throw CommandError("\(folder.path) has no node.json, or no key for \(name)")
        }
    }

    func renew() throws -> [String] {
        let key = NewCluster.random(24)
        var edited = configurations
        for index in edited.indices { try edited[index].addKey(key, of: holder) }
        // The digests come first, so that no file ever has a key that the nodes won't know.
        for configuration in edited {
            try SiteFolder.write(configuration.bytes, to: configuration.path)
        }
        for file in files {
            // Hide a person's key. A program's key stays readable by its Unix group, which needs
            // that once the file is in /etc.
            let isProgramKey = file.hasSuffix("/key")
            if !isProgramKey { FileSystem.makeNewFilesOwnerOnly() }
            if !FileSystem.exists(oldFile), let old = try? readFile(file) {
                try SiteFolder.write(old, to: oldFile)
            }
            try SiteFolder.write(Array("\(key)\n".utf8), to: file)
        }
        return edited.map(\.path) + files
    }

    func revokeOld() throws -> [String] {
        let digests = try files.map { file in
            let text = String(decoding: try readFile(file), as: UTF8.self)
            return NewCluster.digest(text.filter { !$0.isWhitespace })
        }
        func isCurrent(_ entry: JSONValue) -> Bool {
            digests.contains(entry["sha256"]?.text?.lowercased() ?? "")
        }
        if let other = configurations.first(where: { !entries(in: $0).contains(where: isCurrent) })
        {
            throw CommandError(
                "\(other.path) doesn't know the key in \(files[0]), so \(holder) would have no "
                    + "key left. Run the command without --revoke-old first")
        }
        for var configuration in configurations {
            configuration.edit(
                "api_keys", removing: { $0["name"]?.text == holder && !isCurrent($0) })
            try SiteFolder.write(configuration.bytes, to: configuration.path)
        }
        // Rename the old key's file instead of deleting it, because the nodes may not know the new
        // key yet.
        var disk = PosixDisk()
        if FileSystem.exists(oldFile) { try disk.rename(oldFile, to: revokedFile) }
        return configurations.map(\.path)
    }

    private func entries(in configuration: ConfigurationText) -> [JSONValue] {
        configuration.settings.list("api_keys").filter { $0["name"]?.text == holder }
    }
}
