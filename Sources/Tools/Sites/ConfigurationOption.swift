package import CommandSupport
package import NodeDirectory
package import SystemIO

/// The option `--config FILE`, which several commands share.
extension Parameter {
    package static let configuration = option("--config FILE", "the node's configuration").required
}

extension ParsedArguments {
    package var configuration: NodeConfiguration {
        get throws { try NodeConfiguration(file: try required("--config")) }
    }
}
