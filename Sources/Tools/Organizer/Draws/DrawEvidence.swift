import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// What the user of `holdfast draw check` knows about a draw (the shuffle of a waiting room or
/// ballot) from other sources than the cluster's current answers. Those answers alone prove little,
/// because a lying node can make them all agree with each other.
struct DrawEvidence {
    /// The random value of the draw's round of drand, which the user has fetched themselves.
    var value: [UInt8]?
    /// When a ballot's sale opened.
    var opensAt: WallTime?
    /// Earlier answers that have the `draw`.
    var saved: [(path: String, answer: JSONValue)] = []

    /// Compares each saved answer with the current draw. What was once published must not change.
    func findings(of draw: JSONValue) -> [DrawCheck.Finding] {
        guard !saved.isEmpty else {
            let text = "nothing, so this check can't tell whether the list was replaced afterwards"
            return [DrawCheck.Finding("saved", text)]
        }
        return saved.map { path, answer in
            if let change = Self.change(from: answer, to: draw) {
                return DrawCheck.Finding("saved", "\(path) has \(change)", .wrong)
            }
            let hasList = answer["draw"]?["entries_digest"] != nil
            let text = hasList ? ", beacon and list" : " and beacon, but no list yet"
            return DrawCheck.Finding("saved", "\(path) has the same commitment\(text)")
        }
    }

    private static func change(from answer: JSONValue, to draw: JSONValue) -> String? {
        let before = answer["draw"]
        for name in ["commitment", "entries", "entries_digest", "closed_at", "secret"] {
            if let old = before?[name], old != draw[name] { return "another value of \(name)" }
        }
        // The beacon's value is final only once the draw has taken place, which reveals the secret.
        let wasDrawn = before?["secret"] != nil
        let fixedFields = wasDrawn ? ["chain", "round", "value"] : ["chain", "round"]
        for name in fixedFields where before?["beacon"]?[name] != draw["beacon"]?[name] {
            return "another value of beacon.\(name)"
        }
        // Everybody who had joined before the sale opened must have an entry in the list.
        guard before?["entries"] == nil,
            let joined = (answer["joined"] ?? answer["wishes"])?.integer,
            joined > draw["entries"]?.integer ?? 0
        else { return nil }
        return "\(joined) people in the lobby, which is more than the list has"
    }
}

extension DrawEvidence {
    /// Reads `--value` and `--saved`.
    init(_ arguments: ParsedArguments) throws {
        if let text = arguments.value("--value") {
            guard let bytes = Hex.decode(text.lowercased().utf8), bytes.count == 32 else {
                throw CommandError.misused("--value: must be 64 hexadecimal digits")
            }
            value = bytes
        }
        for path in arguments.values("--saved") {
            let bytes = try readFile(path)
            guard let answer = try? JSONValue(parsing: bytes), answer["draw"]?["commitment"] != nil
            else { throw CommandError.misused("--saved: \(path) is not an answer with a draw") }
            saved.append((path, answer))
        }
    }
}
