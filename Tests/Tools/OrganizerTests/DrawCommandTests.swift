import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import Organizer

/// The public answers about a draw of five tickets, as a node that may be lying gives them.
private struct Story {
    /// The first round after the lobby has closed.
    static let nextRound = 34_438_613
    static let realValue = String(repeating: "ab", count: 32)

    static func ticket(_ place: Int, salt: UInt128 = 1) -> String {
        TicketID(group: .first, shard: ShardID(0), bits: salt << 32 | UInt128(place)).text
    }

    var secret = [UInt8](repeating: 7, count: 32)
    var commitment = SHA256.digest([UInt8](repeating: 7, count: 32))
    var tickets = (0..<5).map { ticket($0) }
    /// The tickets behind the published digest, if they are not the listed ones.
    var digested: [String]?
    var chain: String? = "drand-quicknet"
    var round = nextRound
    var value: String? = realValue
    /// Added to every ticket's true number.
    var slip = 0

    static func list(_ tickets: [String], suffix: String = "") -> String {
        tickets.map { Hex.encode(SHA256.digest(Array($0.utf8)).bytes) + suffix + "\n" }.joined()
    }

    private var digest: [UInt8] { SHA256.digest(Array(Self.list(digested ?? tickets).utf8)).bytes }

    enum Moment { case lobby, closed, drawn }

    func queue(at moment: Moment) -> String {
        var draw = #""commitment":"\#(Hex.encode(commitment.bytes))""#
        if let chain {
            let value = moment == .drawn ? value.map { #","value":"\#($0)""# } ?? "" : ""
            draw += #","beacon":{"chain":"\#(chain)","round":\#(round)\#(value)}"#
        }
        if moment != .lobby {
            draw += #","entries":\#((digested ?? tickets).count),"entries_digest":"#
            draw += #""\#(Hex.encode(digest))","closed_at":"2026-12-01T10:00:00.000Z""#
        }
        if moment == .drawn { draw += #","secret":"\#(Hex.encode(secret))""# }
        return #"{"joined":\#(tickets.count),"draw":{\#(draw)}}"#
    }

    private func number(of ticket: String) -> Int {
        guard let place = tickets.firstIndex(of: ticket) else { return tickets.count + 1 + slip }
        let key = SHA256.digest(secret + digest + (Hex.decode((value ?? "").utf8) ?? []))
        let order = Shuffle(key: key, count: UInt32(tickets.count))
        return Int(order.rank(of: UInt32(place))) + 1 + slip
    }

    /// The exit code of `holdfast draw check`.
    /// - Parameters:
    ///   - place: which of the honestly issued tickets the user has.
    ///   - saved: when the user saved an honest answer.
    func check(place: Int? = nil, saved: Moment? = nil, compares: Bool = true) throws -> Int32 {
        let ticket = place.map { Self.ticket($0) }
        let shell = try Shell { request in
            switch request.path {
            case "/events/evt_1/queue": .json(.ok, queue(at: .drawn))
            case "/events/evt_1/queue/entries": .json(.ok, Self.list(tickets))
            default: .json(.ok, #"{"number":\#(number(of: ticket ?? ""))}"#)
            }
        }
        var argumentList = ["draw", "check", "http://\(shell.node.address)", "evt_1"]
        if compares { argumentList += ["--value", Self.realValue] }
        if let ticket { argumentList += ["--ticket", ticket] }
        if let saved {
            argumentList += [
                "--saved", try shell.directory.write("saved.json", Story().queue(at: saved)),
            ]
        }
        return try shell.type(argumentList)
    }

    init() {}
    init(_ change: (inout Story) -> Void) { change(&self) }
}

/// Attempts to cheat in a draw. The manual's table of what the check catches follows these tests.
@Suite struct DrawCommandTests {
    @Test(arguments: [nil, 0, 4, 5])
    func anHonestDrawPasses(place: Int?) throws {
        #expect(try Story().check(place: place) == 0)
        for moment in [Story.Moment.lobby, .closed, .drawn] {
            #expect(try Story().check(place: place, saved: moment) == 0)
        }
    }

    @Test func aDrawByTheSecretAloneProvesNothing() throws {
        #expect(try Story { ($0.chain, $0.value) = (nil, nil) }.check(place: 2) == 3)
        #expect(try Story { $0.value = nil }.check(place: 2, saved: .closed) == 3)
    }

    @Test func madeUpBeaconValueNeverPasses() throws {
        let story = Story { $0.value = String(repeating: "cd", count: 32) }
        #expect(try story.check() == 1)
        #expect(try story.check(compares: false) == 3)
        #expect(try Story { $0.chain = "the operator's dice" }.check() == 3)
    }

    /// Moving `on_sale_at` has the same effects as naming another round.
    @Test func beaconRoundAtTheWrongTimeIsFound() throws {
        #expect(try Story { $0.round -= 1 }.check() == 1)
        #expect(try Story { $0.round += 19 }.check(compares: false) == 3)
        #expect(try Story { $0.round += 20 }.check(compares: false) == 1)
        #expect(try Story { $0.round = .max }.check(compares: false) == 1)
    }

    @Test func changedSecretOrRoundIsFound() throws {
        var story = Story { $0.secret[0] = 8 }
        #expect(try story.check() == 1)
        story.commitment = SHA256.digest(story.secret)
        for story in [story, Story { $0.round += 1 }] {
            #expect(try story.check() == 0)
            #expect(try story.check(saved: .lobby) == 1)
        }
    }

    /// - Parameter victim: the ticket that shows the change without a saved answer.
    @Test(arguments: [
        ("drop", 1), ("swap", 1), ("replace", 1), ("drop last", nil), ("add", nil),
    ])
    func changedEntryListIsFound(_ lie: String, victim: Int?) throws {
        var story = Story()
        switch lie {
        case "drop": story.tickets.remove(at: 1)
        case "swap": story.tickets.swapAt(1, 2)
        case "replace": story.tickets[1] = Story.ticket(1, salt: 2)
        case "drop last": story.tickets.removeLast()
        default: story.tickets.append(Story.ticket(5, salt: 2))
        }
        // With a matching digest, the lie fools a user who has saved nothing.
        #expect(try story.check(place: 0) == 0)
        #expect(try story.check(saved: .closed) == 1)
        #expect(try story.check(saved: .lobby) == (story.tickets.count < 5 ? 1 : 0))
        if let victim { #expect(try story.check(place: victim) == 1) }
        story.digested = Story().tickets
        #expect(try story.check() == 1)
    }

    @Test(arguments: [2, 5])
    func wrongTicketNumberIsFound(place: Int) throws {
        #expect(try Story { $0.slip = 1 }.check(place: place) == 1)
    }

    /// Another program has computed the digest and the number.
    @Test func entryListMayHaveLongerLinesAndArriveInPieces() throws {
        let draw =
            #"{"commitment":"630dcd2966c4336691125448bbb25b4ff412a49c732db2c8abc1b8581bd710dd","#
            + #""secret":"000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f","#
            + #""entries":3,"closed_at":"2026-12-01T10:00:00.000Z","entries_digest":"#
            + #""bfa58c3aaf46aac9020edd55de28c648415ab1079bebdb70a2581b535fe4fdba"}"#
        var check = try DrawCheck(try JSONValue(parsing: Array(draw.utf8)), ticket: "c")
        for byte in Story.list(["a", "b", "c"], suffix: " 2 seats").utf8 { check.take([byte]) }
        #expect(check.entryIndex == 2 && check.number == 3)
        #expect(check.findings.map(\.verdict) == [.sound, .sound, .unproven, .sound])
    }

    @Test func futureDrawCannotBeChecked() throws {
        let shell = try Shell { _ in .json(.ok, Story().queue(at: .lobby)) }
        let argumentList = ["draw", "check", "http://\(shell.node.address)", "evt_1"]
        #expect(try shell.type(argumentList) == 1)
        for option in [
            ["--value", "ab"], ["--ticket", "x"],
            ["--saved", try shell.directory.write("e", "{}")],
        ] {
            #expect(try shell.type(argumentList + option) == 2)
        }
        #expect(shell.requests.count == 1)
    }
}

@Test func beaconCourierKnowsAllOfDrandsRelaysByDefault() throws {
    let courier = try BeaconFetcher(try ParsedArguments([], CommandSyntax()))
    #expect(Set(courier.relays).count == 5)
}
