package import NodeDirectory
import API
import SystemIO

/// The checks of `holdfast check`. They predict the errors of a startup with a new configuration,
/// as far as possible while the node still runs with the old one.
package struct StartCheck {
    /// Reasons why the startup would fail.
    package private(set) var errors: [String] = []
    /// Things that an operator should know first.
    package private(set) var warnings: [String]
    /// Whether the directory has this node. False before `holdfast init`.
    package private(set) var isInitialised = false

    package init(_ configuration: NodeConfiguration) {
        warnings = configuration.warnings
        // Always warn of simulated payments. `configuration.warnings` does so only if the provider
        // is on another machine, so that trials start quietly.
        let simulation = PaymentProviderKind.simulationWarning
        if configuration.payments.provider == .simulated, !warnings.contains(simulation) {
            warnings.append(simulation)
        }
        for file in Self.exposedSecrets(of: configuration) {
            warnings.append("\(file) is world-readable")
        }
        for path in Self.unusableFiles(of: configuration) {
            let error = configuration.unusable(
                "data_dir", configuration.dataDirectory,
                "this user can't read and write \(path). If this is the node's user, chown it")
            errors.append("\(error)")
        }
        do throws(StartError) {
            let directory = DataDirectory(of: configuration)
            if let identity = try directory.presentIdentity() {
                isInitialised = true
                if errors.isEmpty { try directory.checkData(of: identity) }
            } else if errors.isEmpty {
                try directory.checkWithoutIdentity()
            }
        } catch {
            errors.append("\(error)")
        }
        for (key, address) in [
            ("http_listen", configuration.httpListen), ("raft_listen", configuration.raftListen),
        ] {
            if let reason = Self.listenError(at: address) {
                errors.append("\(configuration.unusable(key, address, reason))")
            }
        }
        for member in configuration.api.members where member.id != configuration.nodeID {
            do throws(AddressError) {
                _ = try SocketAddress.resolve(member.raftAddress)
            } catch {
                warnings.append(
                    "node \(member.id) can't be found at \(member.raftAddress): \(error)")
            }
        }
    }

    /// The files in `data_dir` that a startup must read and write, but that this user can't.
    private static func unusableFiles(of configuration: NodeConfiguration) -> [String] {
        let layout = DirectoryLayout(configuration.dataDirectory)
        var disk = PosixDisk(for: .reading)
        var files = [layout.path, layout.identityFile, "\(layout.path)/lock"]
        for folder in [layout.logDirectory, layout.shardDirectory] {
            let names = (try? disk.list(directory: folder)) ?? []
            files += [folder] + names.map { "\(folder)/\($0)" }
        }
        return files.filter { FileSystem.exists($0) && !FileSystem.isUsable($0) }
    }

    /// Secret files that this machine's other users can access.
    static func exposedSecrets(of configuration: NodeConfiguration) -> [String] {
        configuration.secrets.map(\.file).filter {
            (try? FileSystem.isWorldReadable($0)) == true
        }
    }

    /// Why the node couldn't listen at this address, or nil if it could. This tries another port,
    /// because the configured one may be in use by the node itself.
    private static func listenError(at address: String) -> String? {
        do {
            _ = try ListeningSocket(at: SocketAddress.resolve(address).map { $0.with(port: 0) })
            return nil
        } catch {
            return "\(error)"
        }
    }
}
