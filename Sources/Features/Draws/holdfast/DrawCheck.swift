import HTTPProtocol
import Primitives

/// Recomputes a draw from its public data.
struct DrawCheck {
    struct Finding {
        var name: String
        var text: String
        var isSound: Bool

        init(_ name: String, _ text: String, isSound: Bool, fault: String) {
            self.name = name
            self.text = isSound ? text : "WRONG: \(fault)"
            self.isSound = isSound
        }
    }

    private struct Beacon {
        var chain: String
        var round: Int64
        var value: [UInt8]?
    }

    private let commitment: [UInt8]
    private let secret: [UInt8]
    private let entries: Int64
    private let entriesDigest: [UInt8]
    private let closedAt: WallTime?
    private let beacon: Beacon?

    private let entry: [UInt8]?
    private var list = SHA256()
    private var count: UInt32 = 0
    /// The start of a line whose end hasn't arrived yet.
    private var line: [UInt8] = []
    /// The ticket's position in the list, from 0.
    private var place: UInt32?

    /// - Parameter draw: as `GET /events/{id}/queue` shows it.
    init(_ draw: JSONValue?, ticket: String?) throws(CommandFailure) {
        func bytes(_ name: String, _ object: JSONValue?) -> [UInt8]? {
            (object?[name]?.text).flatMap { Hex.decode($0.utf8) }
        }
        guard let draw, let commitment = bytes("commitment", draw) else {
            throw CommandFailure("this event has no draw")
        }
        guard let entriesDigest = bytes("entries_digest", draw),
            let entries = draw["entries"]?.integer
        else {
            throw CommandFailure(
                draw["secret"] == nil
                    ? "the lobby is still open; check the draw after the sale has begun"
                    : "this draw comes from an earlier version, which published no entries")
        }
        guard let secret = bytes("secret", draw) else {
            throw CommandFailure("the draw is waiting for its public value; retry in a minute")
        }
        self.commitment = commitment
        self.secret = secret
        self.entries = entries
        self.entriesDigest = entriesDigest
        closedAt = (draw["closed_at"]?.text).flatMap { WallTime(rfc3339: Array($0.utf8)) }
        beacon = draw["beacon"].map { beacon in
            Beacon(
                chain: beacon["chain"]?.text ?? "", round: beacon["round"]?.integer ?? 0,
                value: bytes("value", beacon))
        }
        entry = ticket.map { Array(Hex.encode(SHA256.digest(Array($0.utf8)).bytes).utf8) }
    }

    /// Reads the next bytes of the list, which has one line for each entry.
    mutating func take(_ bytes: [UInt8]) {
        list.update(bytes)
        var start = 0
        while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
            line += bytes[start..<end]
            if line == entry { place = count }
            count += 1
            line.removeAll(keepingCapacity: true)
            start = end + 1
        }
        line += bytes[start...]
    }

    /// The ticket's number in the order of admission.
    var number: UInt32? {
        place.map { place in
            let key = SHA256.digest(secret + entriesDigest + (beacon?.value ?? []))
            return Shuffle(key: key, count: count).rank(of: place) + 1
        }
    }

    var findings: [Finding] {
        var findings = [
            Finding(
                "secret", "matches the commitment made before anybody joined",
                isSound: SHA256.digest(secret).bytes == commitment,
                fault: "its SHA-256 doesn't match the commitment"),
            Finding(
                "entries", "\(count), matching the published digest",
                isSound: Int64(count) == entries && list.finish().bytes == entriesDigest,
                fault: "\(count) are listed, but \(entries) with another digest were published"),
        ]
        if let beacon { findings.append(finding(of: beacon)) }
        if entry != nil {
            findings.append(
                Finding(
                    "ticket", "entry \((place ?? 0) + 1) of \(count)", isSound: place != nil,
                    fault: "not in the draw; it joined after the lobby closed, or never"))
        }
        return findings
    }

    private func finding(of beacon: Beacon) -> Finding {
        let name = "\(beacon.chain) \(beacon.round)"
        guard let value = beacon.value else {
            return Finding(
                "beacon", "\(name) didn't arrive in time, so the order depends only on the secret",
                isSound: true, fault: "")
        }
        guard beacon.chain == Drand.quicknet, let closedAt else {
            return Finding(
                "beacon", "compare \(name) with \(Hex.encode(value))", isSound: true, fault: "")
        }
        return Finding(
            "beacon", "compare \(Drand.url(ofRound: beacon.round)) with \(Hex.encode(value))",
            isSound: Drand.time(ofRound: beacon.round) >= closedAt,
            fault: "\(name) was already public before the lobby closed")
    }
}

/// The drand chain that publishes a value every three seconds (drand.love).
private enum Drand {
    static let quicknet = "drand-quicknet"
    private static let hash = "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971"
    private static let genesis = WallTime(1_692_803_367_000)

    /// When the round is published. Huge rounds are clamped to a time that never comes.
    static func time(ofRound round: Int64) -> WallTime {
        genesis + .seconds(3 * (min(round, 1 << 40) - 1))
    }

    static func url(ofRound round: Int64) -> String {
        "https://api.drand.sh/\(hash)/public/\(round)"
    }
}
