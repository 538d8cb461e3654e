import HTTPProtocol
import Primitives

/// The result of `holdfast verify` for a node's files, with one finding for each check.
/// `Verifier.swift` has the checks.
struct Verification: Hashable, Sendable {
    /// The result of one check.
    enum Finding: Hashable, Sendable {
        /// The check passed. The text describes what was found.
        case sound(String)
        /// The error, and what to do about it.
        case flawed(String)
        /// Not checked, because an earlier check failed.
        case unchecked(String)
    }

    /// One line of the report.
    struct Check: Hashable, Sendable {
        /// Such as `identity`, `system`, a shard's number (`00`), `log`, `money` or `state`.
        var name: String
        var finding: Finding
    }

    /// In the order of the report.
    var checks: [Check] = []
    /// The state's digest and its log entry, like `state_digest` in `GET /cluster/status`. Nil
    /// unless all earlier checks passed.
    var digest: StateDigest?

    /// A digest of all shards at one entry.
    struct StateDigest: Hashable, Sendable {
        var index: LogIndex
        var value: UInt64
    }

    /// Whether a node can be started with these files.
    var isSound: Bool {
        checks.allSatisfy {
            switch $0.finding {
            case .sound: true
            case .flawed, .unchecked: false
            }
        }
    }

    /// For people: a line for each check.
    var text: String {
        let width = (checks.map(\.name.count).max() ?? 0) + 2
        return checks.map { check in
            let name = check.name + String(repeating: " ", count: width - check.name.count)
            return "\(name)\(check.finding.label)  \(check.finding.detail)\n"
        }
        .joined()
    }

    /// For programs.
    func writeVerification(to object: inout JSONObjectWriter) {
        object.field("sound", isSound)
        object.array("checks") { list in
            for check in checks {
                list.object { object in
                    object.field("name", check.name)
                    object.field("finding", check.finding.label)
                    object.field("detail", check.finding.detail)
                }
            }
        }
        guard let digest else { return }
        object.object("state_digest") { object in
            object.field("index", digest.index.rawValue)
            object.field("value", Hex.encode(digest.value))
        }
    }
}

extension Verification.Finding {
    fileprivate var label: String {
        switch self {
        case .sound: "sound"
        case .flawed: "FLAWED"
        case .unchecked: "unchecked"
        }
    }

    fileprivate var detail: String {
        switch self {
        case .sound(let text), .flawed(let text), .unchecked(let text): text
        }
    }
}
