import Primitives

/// What the latest letters have said. A late letter describes the present, so the notices behind
/// it may have no news. Forgetting only costs a letter that says the same again.
struct Told {
    struct Statement {
        let topic, state: String
        fileprivate var digest: UInt128 { SHA256.first128(Array(state.utf8)) }
    }

    private var latest: [String: (notice: String, digest: UInt128)] = [:]

    private static let topicsMax = 200_000

    /// A notice that is tried again has the same news as before.
    func isNews(_ statement: Statement, in notice: Notice) -> Bool {
        latest[statement.topic].map { $0.notice == notice.id || $0.digest != statement.digest }
            ?? true
    }

    mutating func note(_ letter: Letter, for notice: Notice) {
        if latest.count > Self.topicsMax { latest = [:] }
        for statement in letter.statements {
            latest[statement.topic] = (notice.id, statement.digest)
        }
    }
}
