import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// Recomputes a draw from its public data, to show that nobody has chosen its order.
///
/// Buyers who arrive before a sale opens wait in a *lobby*, and a draw then shuffles them.
/// Beforehand, the cluster publishes the SHA-256 of a secret (the *commitment*). When the lobby
/// closes, it publishes the list of entries and its digest. The shuffle's key is a hash of the
/// secret, that digest, and a *beacon's* value, which is a public random number from drand that
/// appears only after the lobby has closed.
///
/// Each line of the list begins with the hash of a buyer's ticket, and may continue after it.
struct DrawCheck {
    /// The result of one check, which is a line of the report.
    struct Finding {
        enum Verdict {
            case sound
            /// Nothing contradicts the draw, but somebody may have chosen its order.
            case unproven
            case wrong
        }

        var name: String
        var text: String
        var verdict: Verdict
        var isSound: Bool { verdict == .sound }

        init(_ name: String, _ text: String, _ verdict: Verdict = .sound) {
            self.name = name
            self.verdict = verdict
            self.text =
                switch verdict {
                case .sound: text
                case .unproven: "UNPROVEN: \(text)"
                case .wrong: "WRONG: \(text)"
                }
        }

        init(_ name: String, _ text: String, isSound: Bool, fault: String) {
            self.init(name, isSound ? text : fault, isSound ? .sound : .wrong)
        }
    }

    private struct Beacon {
        var chain: String
        var round: Int64
        var value: [UInt8]?
    }

    private static let hashLength = 64

    private let draw: JSONValue
    private let evidence: DrawEvidence
    private let commitment: [UInt8]
    private let secret: [UInt8]
    private let entries: Int64
    private let entriesDigest: [UInt8]
    private let closedAt: WallTime
    private let beacon: Beacon?

    /// The hash of the ticket to look for, as the list spells it.
    private let entry: [UInt8]?
    private var list = SHA256()
    /// The number of lines so far.
    private(set) var count: UInt32 = 0
    /// The hash at the start of the current line, as far as it has arrived.
    private var line: [UInt8] = []
    /// The ticket's position in the list, from 0.
    private(set) var entryIndex: UInt32?

    /// - Parameters:
    ///   - draw: as `GET /events/{id}/queue` shows it.
    ///   - ticket: the id whose entry to look for.
    init(
        _ draw: JSONValue?, ticket: String?, evidence: DrawEvidence = DrawEvidence()
    ) throws(CommandError) {
        func bytes(_ name: String, _ object: JSONValue?) -> [UInt8]? {
            (object?[name]?.text).flatMap { Hex.decode($0.utf8) }
        }
        guard let draw, let commitment = bytes("commitment", draw) else {
            throw CommandError("this event has no draw")
        }
        guard let entriesDigest = bytes("entries_digest", draw),
            let entries = draw["entries"]?.integer,
            let closedAt = draw.time("closed_at")
        else {
            throw CommandError(
                draw["secret"] == nil
                    ? "the lobby is still open; check the draw after the sale has begun"
                    : "this draw comes from an earlier version, which published no entries")
        }
        guard let secret = bytes("secret", draw) else {
            throw CommandError("the draw is waiting for its public value; retry in a minute")
        }
        self.draw = draw
        self.evidence = evidence
        self.commitment = commitment
        self.secret = secret
        self.entries = entries
        self.entriesDigest = entriesDigest
        self.closedAt = closedAt
        beacon = draw["beacon"].map { beacon in
            Beacon(
                chain: beacon["chain"]?.text ?? "", round: beacon["round"]?.integer ?? 0,
                value: bytes("value", beacon))
        }
        entry = ticket.map { Array(Hex.encode(SHA256.digest(Array($0.utf8)).bytes).utf8) }
    }

    /// Reads the next bytes of the list.
    mutating func take(_ bytes: [UInt8]) {
        list.update(bytes)
        var start = 0
        while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
            line += bytes[start..<end].prefix(Self.hashLength - line.count)
            if line == entry { entryIndex = count }
            count += 1
            line.removeAll(keepingCapacity: true)
            start = end + 1
        }
        line += bytes[start...].prefix(Self.hashLength - line.count)
    }

    /// The drawn order of the list's lines.
    var order: Shuffle {
        Shuffle(key: SHA256.digest(secret + entriesDigest + (beacon?.value ?? [])), count: count)
    }

    /// The ticket's number in that order, from 1.
    var number: UInt32? { entryIndex.map { order.rank(of: $0) + 1 } }

    var findings: [Finding] {
        [
            Finding(
                "secret", "matches the commitment",
                isSound: SHA256.digest(secret).bytes == commitment,
                fault: "its SHA-256 doesn't match the commitment"),
            Finding(
                "entries", "\(count), matching the digest \(Hex.encode(entriesDigest))",
                isSound: Int64(count) == entries && list.finish().bytes == entriesDigest,
                fault: "the list of \(count) doesn't match the published count and digest"),
            beaconFinding,
        ] + evidence.findings(of: draw)
    }

    private var beaconFinding: Finding {
        func finding(_ text: String, _ verdict: Finding.Verdict) -> Finding {
            Finding("beacon", text, verdict)
        }
        let alone = "the order rests on the secret alone, so an insider may have chosen it"
        guard let beacon else { return finding("none was named; \(alone)", .unproven) }
        let name = "\(beacon.chain) \(beacon.round)"
        guard let value = beacon.value else {
            return finding("\(name) was late or was withheld; \(alone)", .unproven)
        }
        if let real = evidence.value, real != value {
            return finding("the draw used \(Hex.encode(value)), not the value of \(name)", .wrong)
        }
        guard beacon.chain == Drand.quicknet else {
            return finding("this program doesn't know when \(name) became public", .unproven)
        }
        let publishedAt = Drand.time(ofRound: beacon.round)
        guard publishedAt > closedAt else {
            if let opensAt = evidence.opensAt, opensAt < publishedAt {
                return finding(
                    "\(name) appeared after the sale opened, but before the lobby closed, as it "
                        + "does if the list is switched off meanwhile; an insider may have known "
                        + "the order by then", .unproven)
            }
            return finding("\(name) was already public when the lobby closed", .wrong)
        }
        if evidence.value != nil {
            return finding("\(name) has this value, and appeared after the lobby closed", .sound)
        }
        guard publishedAt <= closedAt + EntryDraw.beaconTimeout else {
            return finding("\(name) was due too late, so its value can't have been known", .wrong)
        }
        return finding(
            "the value was not compared; pass the randomness from "
                + "\(Drand.url(ofRound: beacon.round)) with --value", .unproven)
    }
}

extension [DrawCheck.Finding] {
    /// Prints the findings and the conclusion.
    /// - Returns: the exit code, which is 3 if nothing is wrong but something is unproven.
    func report() -> Int32 {
        let (result, code): (String, Int32) =
            if contains(where: { $0.verdict == .wrong }) {
                ("the draw is not what was promised", ExitCode.failure)
            } else if allSatisfy(\.isSound) {
                ("the order follows from the secret, the list and the beacon", ExitCode.success)
            } else {
                ("the answers agree, but they don't prove that the order was left to chance", 3)
            }
        writeToStandardOutput(factList(map { ($0.name, $0.text) } + [("result", result)]))
        return code
    }
}
