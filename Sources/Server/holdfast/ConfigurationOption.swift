import NodeDirectory
import SystemIO

extension CommandSyntax {
    /// The syntax of a command that needs a node's configuration.
    static func configuration(flags: Set<String> = []) -> CommandSyntax {
        CommandSyntax(options: ["--config"], flags: flags)
    }
}

extension ParsedArguments {
    var configuration: NodeConfiguration {
        get throws { try NodeConfiguration(file: try needed("--config")) }
    }
}
