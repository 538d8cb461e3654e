import NodeDirectory
import SystemIO

extension CommandSyntax {
    /// The syntax of a command that needs a node's configuration.
    static func configuration(words: [String] = [], flags: Set<String> = []) -> CommandSyntax {
        CommandSyntax(words: words, options: ["--config"], flags: flags)
    }
}

extension CommandWords {
    var configuration: NodeConfiguration {
        get throws { try NodeConfiguration(file: try needed("--config")) }
    }
}
