import Inventory
import SeatStore
import Wire

/// The format versions that must be compatible for a rolling upgrade between two builds.
package enum FormatVersions {
    /// Such as `11` or `11 to 12`.
    package static let peerProtocol = ProtocolVersionRange.supported.description
    /// The newest feature level.
    package static let commands = Int(FeatureLevel.current.rawValue)
    /// The format of the shards' files.
    package static let files = Int(FileFormat.present.number)
    /// Such as `peer protocol 11, commands 15, files 23`.
    package static let summary =
        "peer protocol \(peerProtocol), commands \(commands), files \(files)"

    /// Why this machine's SQLite can't handle the files, or nil if it can.
    package static var sqliteProblem: String? { SQLiteVersion.running.tooOldMessage }
}
