import CommandSupport
import NodeDirectory
import SystemIO

extension Parameter {
    static let configuration = option("--config FILE", "the node's configuration").required
}

extension ParsedArguments {
    var configuration: NodeConfiguration {
        get throws { try NodeConfiguration(file: try needed("--config")) }
    }
}
