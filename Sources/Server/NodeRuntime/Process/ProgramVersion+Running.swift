package import API
import NodeDirectory
import Telemetry

extension ProgramVersion {
    /// This program.
    package static var running: ProgramVersion {
        ProgramVersion(
            version: ProgramBuild.version, commit: ProgramBuild.commit,
            peerProtocol: FormatVersions.peerProtocol, commands: FormatVersions.commands,
            files: FormatVersions.files)
    }

    /// The labels of the metric that identifies the running program.
    var labels: [MetricLabelPair] {
        [
            MetricLabelPair("version", version), MetricLabelPair("commit", commit),
            MetricLabelPair("peer_protocol", peerProtocol),
            MetricLabelPair("commands", "\(commands)"), MetricLabelPair("files", "\(files)"),
        ]
    }
}
