import Primitives

/// The drand chain that publishes a value every three seconds (drand.love).
enum Drand {
    static let quicknet = "drand-quicknet"
    /// The public relays that drand's documentation lists, run by three organizations.
    static let relays = [
        "https://api.drand.sh", "https://drand.cloudflare.com", "https://api2.drand.sh",
        "https://api3.drand.sh", "https://api.drand.secureweb3.com:6875",
    ]
    private static let hash = "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971"
    private static let genesis = WallTime(1_692_803_367_000)

    /// When the round is published. Huge rounds are clamped to a time that never comes.
    static func time(ofRound round: Int64) -> WallTime {
        genesis + .seconds(3 * (min(max(round, 1), 1 << 40) - 1))
    }

    static func url(ofRound round: Int64, at relay: String = relays[0]) -> String {
        "\(relay)/\(hash)/public/\(round)"
    }
}
