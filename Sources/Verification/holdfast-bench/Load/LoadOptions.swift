import SystemIO

/// The options of the commands that measure one kind of request.
struct LoadOptions: Hashable, Sendable {
    enum Length: Hashable, Sendable {
        /// This many seconds, after one uncounted second of warm-up.
        case seconds(Int)
        /// This many answers, timed from the first request to the last answer.
        case count(Int)
    }

    /// When requests are sent.
    enum Pace: Hashable, Sendable {
        /// Each connection sends its next request when the last one is answered.
        case asAnswered
        /// A fixed rate, regardless of the answers.
        case perSecond(Int)
    }

    /// The kind of request to measure.
    var kind = WorkloadKind.holds
    var nodes = ClusterNodes.local
    /// The file with an organizer's key.
    var keyFile = AdminKey.localFile
    /// The group (one of several clusters) that gets the events, if `nodes` are proxies in front of
    /// several.
    var group: Int?
    var connections = 64
    /// Connections that send one request and then stay open and idle.
    var idleConnections = 0
    /// Requests that each connection sends at once.
    var pipelined = 1
    var length = Length.seconds(10)
    /// The number of back-to-back measurements.
    var spans = 1
    var pace = Pace.asAnswered
    var seatsOnSale = SeatsOnSale()
    /// The file with the secret for buyers' tokens, if requests are to be those of browsers.
    var tokenSecretFile: String?
    var paysCash = false
    /// The folder with `shop-key` and `seller-key`, if a shop's own checkout sells.
    var shopFolder: String?
    /// How long holds last.
    var ttlSeconds = 600

    /// Processes whose CPU time is also measured, such as the nodes.
    var watched: [ProcessNumber] = []

    static var warmUpSeconds: Int { 1 }
    /// The rate that seats are prepared for. It exceeds what the development machine reaches.
    static var holdsPerSecondMax: Int { 60_000 }

    /// The number of holds to prepare seats for.
    var holdsMax: Int {
        switch (length, pace) {
        case (.count(let count), _): count
        case (.seconds(let seconds), .asAnswered):
            (seconds * spans + Self.warmUpSeconds) * Self.holdsPerSecondMax
        case (.seconds(let seconds), .perSecond(let rate)):
            (seconds * spans + Self.warmUpSeconds) * rate
        }
    }
}
