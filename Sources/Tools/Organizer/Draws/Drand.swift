import Primitives

/// The drand chain that publishes a value every three seconds (drand.love).
enum Drand {
    static let quicknet = "drand-quicknet"
    static let relay = "https://api.drand.sh"
    private static let hash = "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971"
    private static let genesis = WallTime(1_692_803_367_000)

    /// When the round is published. Huge rounds are clamped to a time that never comes.
    static func time(ofRound round: Int64) -> WallTime {
        genesis + .seconds(3 * (min(max(round, 1), 1 << 40) - 1))
    }

    static func url(ofRound round: Int64, at relay: String = relay) -> String {
        "\(relay)/\(hash)/public/\(round)"
    }
}
