/// The program that a node runs, for operators who compare nodes.
package struct ProgramVersion: Hashable, Sendable {
    /// The release's version.
    package var version: String
    package var commit: String
    /// The versions of the protocol between nodes, such as `4 to 5`.
    package var peerProtocol: String
    /// The newest commands that it understands, as a `feature_level`.
    package var commands: Int
    /// The version of its files' format.
    package var files: Int

    package init(version: String, commit: String, peerProtocol: String, commands: Int, files: Int) {
        self.version = version
        self.commit = commit
        self.peerProtocol = peerProtocol
        self.commands = commands
        self.files = files
    }
}
