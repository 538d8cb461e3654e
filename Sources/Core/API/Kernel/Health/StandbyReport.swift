package import Primitives
import Wire

/// Several `holdfast webhooks --standby` programs may run for one receiver, and only one of them
/// sends. This is the state that each of them shares with the others, through the `HealthBoard`.
package struct StandbyReport: Hashable, Sendable {
    package enum State: String, CaseIterable, Sendable {
        case waiting
        case sending
        /// It sends, but can't reach the receiver, so another sender should try.
        case stalled
        /// It has exited for a reason that concerns all senders, such as a 410.
        case stopped
        /// It has exited for a reason of its own.
        case left
    }

    package var name: String
    /// A digest of the receiver's URL, which may contain a token.
    package var receiver: String
    package var state: State
    /// The receiver has accepted all changes up to this cursor of the feed.
    package var cursor: String?
    /// Set if the sender began at this cursor, because of `--from latest`. Earlier changes weren't
    /// sent.
    package var start: String?
    package var age = Milliseconds.zero

    package init(name: String, receiver: String, state: State, cursor: String?, start: String?) {
        self.name = name
        self.receiver = receiver
        self.state = state
        self.cursor = cursor
        self.start = start
    }
}

/// Between nodes, a standby's report travels as a `HealthReport`, with one field in each line of
/// its source's name.
extension StandbyReport {
    private static let program = "webhook standby"
    private static let separator = UInt8(ascii: "\n")

    func healthReport(by caller: Caller, of organization: String?) -> HealthReport {
        let lines = [
            Self.digest(of: caller), name, receiver, state.rawValue, cursor ?? "", start ?? "",
        ]
        let source = HealthReport.Source(
            program: Self.program, organization: organization, name: lines.joined(separator: "\n"))
        return HealthReport(from: source, [])
    }

    /// Decodes a report. Nil for other programs' reports, and for those that were made with another
    /// key. That key may see another feed, and must not be able to make a sender skip changes.
    init?(_ source: HealthReport.Source, age: Milliseconds, for caller: Caller) {
        // The lines are in the order in which `healthReport` writes them.
        guard case let lines = Self.lines(of: source), lines.count >= 6,
            lines[0] == Self.digest(of: caller), let state = State(rawValue: lines[3])
        else { return nil }
        self.init(
            name: lines[1], receiver: lines[2], state: state, cursor: lines[4].nilIfEmpty,
            start: lines[5].nilIfEmpty)
        self.age = age
    }

    /// The standby's name. Nil if it has exited, and for other programs' reports.
    static func runningName(in source: HealthReport.Source) -> String? {
        let lines = Self.lines(of: source)
        guard lines.count >= 6, let state = State(rawValue: lines[3]) else { return nil }
        return state == .stopped || state == .left ? nil : lines[1]
    }

    /// The part of a source that is the same in all of its reports: the key's digest and the name.
    static func identity(of source: HealthReport.Source) -> HealthReport.Source {
        guard source.program == program else { return source }
        var identity = source
        identity.name = lines(of: source).prefix(2).joined(separator: "\n")
        return identity
    }

    private static func lines(of source: HealthReport.Source) -> [String] {
        guard source.program == program else { return [] }
        return source.name.utf8.split(separator: separator, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    private static func digest(of caller: Caller) -> String {
        guard case .holder(let key) = caller else { return "" }
        return Hex.encode(SHA256.first128(Array(key.utf8)))
    }
}
