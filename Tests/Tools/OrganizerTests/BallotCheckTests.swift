import HTTPProtocol
import Inventory
import Primitives
import Testing

@testable import Organizer

/// The public record of a ballot in which two couples wish for a row of two seats.
private struct Record {
    let ids = [0, 1].map { WishID(group: .first, shard: ShardID(0), bits: $0) }
    let entries: [UInt8]
    let draw: JSONValue
    var free = "c0"

    init() throws {
        entries = Array(
            ids.map { Hex.encode($0.publicHash.bytes) + " 2 - - together 0\n" }.joined().utf8)
        let secret = Digest256.zero.bytes
        let text = """
            {"commitment": "\(Hex.encode(SHA256.digest(secret).bytes))", "entries": 2,
             "secret": "\(Hex.encode(secret))", "closed_at": "2027-01-01T10:00:00Z",
             "entries_digest": "\(Hex.encode(SHA256.digest(entries).bytes))"}
            """
        draw = try JSONValue(parsing: Array(text.utf8))
    }

    /// - Parameter results: with `W` for the lot's first place, and `L` for the other.
    func check(_ results: String) throws -> (ballot: BallotCheck, winner: WishID) {
        var first = try DrawCheck(draw, ticket: nil)
        first.take(entries)
        let place = Int(first.order.place(at: 0))
        var lot = try DrawCheck(draw, ticket: ids[place].text)
        lot.take(entries)
        let text = results.replacing("W", with: "\(place)").replacing("L", with: "\(1 - place)")
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: 2))
        let layout = Layout(
            sections: [LayoutSection(id: "S", name: "S", color: nil, rows: [row])], hash: 0)
        let hall = JSONValue.object([JSONValue.Member("free", .string(free))])
        let ballot = BallotCheck(
            lot, entries: entries, results: Array(text.utf8), hall: hall, layout)
        return (ballot, ids[place])
    }
}

@Suite struct BallotCheckTests {
    @Test func ballotCheckAcceptsTheTrueResult() throws {
        #expect(try Record().check("W 0,1\nL -\n").ballot.finding.verdict == .sound)
    }

    @Test(arguments: ["L 0,1\nW -\n", "W -\nL 0,1\n", "W 0,1\nL 0,1\n", "W 0,1\nL -\nL -\n"])
    func ballotCheckCatchesAWrongResult(_ results: String) throws {
        #expect(try Record().check(results).ballot.finding.verdict == .wrong)
    }

    @Test func ballotCheckCatchesSeatsThatWereNotFree() throws {
        var record = try Record()
        record.free = "80"
        #expect(try record.check("W 0,1\nL -\n").ballot.finding.verdict == .wrong)
    }

    @Test func ballotCheckDoesNotVouchForAStoppedBallot() throws {
        #expect(try Record().check("W 0,1\n").ballot.finding.verdict == .unproven)
    }

    @Test func onlyItsOwnerCanCatchASkippedWish() throws {
        let (check, winner) = try Record().check("W absent\nL 0,1\n")
        #expect(check.finding.verdict == .sound)
        let shown = """
            {"wish_id": "\(winner.text)", "pick": {"quantity": 2, "together": true},
             "state": "waiting", "number": 1}
            """
        let finding = check.finding(ofWish: try JSONValue(parsing: Array(shown.utf8)))
        #expect(finding.verdict == .wrong && finding.text.contains("absent"))
    }
}
