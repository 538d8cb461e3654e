import CommandSupport
import HTTPProtocol
import Primitives
import Testing

@testable import Daemons

/// Ann has tickets for Hamlet, at 19:30 UTC at 21 Bankside.
struct ShowChangeTests {
    private let theatre: Theatre
    private let order: String
    private var hamlet: String { theatre.shows[0] }

    private static let berlin = #""time_zone":"Europe/Berlin""#
    private static let newAddress = #""address":"56 Park Street""#
    private static let heading = "Change of time or place: Hamlet"

    init() throws {
        let theatre = try Theatre()
        try theatre.ask("PATCH /venues/\(theatre.venue)", #""address":"21 Bankside, London""#)
        order = try theatre.commit(theatre.hold(2, at: theatre.shows[0], person("Ann")), by: "cash")
        #expect(try theatre.mail().map(\.subject) == ["Your tickets: Hamlet"])
        self.theatre = theatre
    }

    private func changeHall(_ fields: String) throws {
        try theatre.ask("PATCH /venues/\(theatre.venue)", fields)
    }

    private func changeShow(_ fields: String) throws {
        try theatre.ask("PATCH /events/\(hamlet)", fields)
    }

    private func passQuarterOfAnHour() { for _ in 0..<15 { theatre.pass(seconds: 60) } }

    /// The only new letter, which must have the passages in its paragraphs.
    @discardableResult
    private func only(
        _ subject: String, _ passages: String..., sourceLocation: SourceLocation = #_sourceLocation
    ) throws -> Letter {
        let letters = try theatre.mail()
        try #require(
            letters.map(\.subject) == [subject], "\(letters.map(\.text))",
            sourceLocation: sourceLocation)
        let news = letters[0].paragraphs.joined(separator: "\n")
        for passage in passages { #expect(news.contains(passage), sourceLocation: sourceLocation) }
        return letters[0]
    }

    // MARK: what changes

    @Test(arguments: [(#""address":"56 Park Street""#, "56 Park"), (#""name":"Rose""#, "Rose")])
    func aHallsNewAddressOrNameIsAnnouncedWithACalendarEntry(fields: String, text: String) throws {
        try changeHall(fields)
        let letter = try only(Self.heading, "new name or address", text, "stay valid")
        #expect(letter.calendar.count == 1 && letter.tickets.count == 2)
        #expect(!theatre.hasUnsentMail)
    }

    @Test func aShowsNewEndIsAnnounced() throws {
        try changeShow(#""ends_at":"2026-11-29T23:00:00Z""#)
        try only(Self.heading, "19:30–23:00")
    }

    @Test func aZoneThatIsCorrectedAfterTheStartIsAnnounced() throws {
        try changeShow(#""starts_at":"2026-11-29T18:30:00Z""#)
        try only("New date: Hamlet", "18:30 UTC")
        try changeHall(Self.berlin)
        #expect(try theatre.mail().isEmpty)
        passQuarterOfAnHour()
        try only("New date: Hamlet", "18:30 UTC to Sunday, 29 November 2026 at 19:30.")
    }

    @Test func aZoneThatIsCorrectedBeforeTheStartNamesNoOtherHour() throws {
        try changeHall(Self.berlin)
        #expect(try theatre.mail().isEmpty)
        try changeShow(#""starts_at":"2026-11-29T18:30:00Z""#)
        #expect(try !only("Your tickets: Hamlet", "still starts").text.contains("20:30"))
        passQuarterOfAnHour()
        #expect(try theatre.mail().isEmpty && !theatre.hasUnsentMail)
    }

    @Test func aNewZoneIsAnnouncedAtOnceIfTheShowIsAboutToBegin() throws {
        try changeShow(#""starts_at":"2026-11-22T14:00:00Z""#)
        try only("New date: Hamlet")
        try changeHall(Self.berlin)
        try only("New date: Hamlet", "at 15:00.")
    }

    @Test func severalChangesInARowLeadToOneLetter() throws {
        try changeHall(#""address":"1 Typo Lane""#)
        try changeShow(#""starts_at":"2026-11-30T19:30:00Z""#)
        try changeHall(Self.newAddress)
        try changeShow(#""ends_at":"2026-11-30T23:00:00Z""#)
        #expect(try !only("New date: Hamlet", "to Monday", "56 Park").text.contains("Typo"))
    }

    @Test func aReversalIsAnnouncedIfTheChangeWas() throws {
        try changeHall(Self.newAddress)
        try only(Self.heading, "56 Park")
        try changeHall(#""address":"21 Bankside, London""#)
        try only(Self.heading, "21 Bankside")
    }

    @Test(arguments: ["de", "fr", "es", "it"])
    func aNewPlaceAndEndAreAnnouncedInTheHoldersLanguage(language: String) throws {
        let holder = #""holder":{"email":"Ann@example.org","language":"\#(language)"}"#
        try theatre.handOver(order, holder)
        _ = try theatre.mail()
        try changeHall(Self.newAddress)
        try changeShow(#""ends_at":"2026-11-29T23:00:00Z""#)
        let wording = Theatre.languages.wording(for: language)
        try only("\(wording.newDetails): Hamlet", wording.newPlace, "56 Park", "–23:00")
        #expect(wording.newPlace != Wording.english.newPlace)
    }

    // MARK: no news

    @Test(arguments: [
        [#""address":"21 bankside\nLondon""#], [#""time_zone":"Europe/London""#],
        [#""address":"56 Park Street""#, #""address":"21 Bankside, London""#],
        [#""time_zone":"Asia/Tokyo""#, #""time_zone":null"#],
    ])
    func aChangeOfAHallThatAltersNothingThatWasToldGetsNoLetter(changes: [String]) throws {
        for fields in changes { try changeHall(fields) }
        #expect(try theatre.mail().isEmpty && !theatre.hasUnsentMail)
    }

    @Test func aShowThatIsOverOrCancelledGetsNoLetterAboutItsHall() throws {
        _ = try theatre.commit(theatre.hold(1, at: theatre.shows[1], person("Bob")), by: "cash")
        try changeShow(#""starts_at":"2026-11-01T19:30:00Z""#)
        try theatre.ask("PATCH /events/\(theatre.shows[1])", #""status":"cancelled""#)
        #expect(try theatre.mail().allSatisfy { $0.mailbox == "Bob" })
        try changeHall(Self.newAddress)
        #expect(try theatre.mail().isEmpty && !theatre.hasUnsentMail)
    }

    @Test func aMistypedYearInThePastAndItsCorrectionGetNoLetter() throws {
        for year in [2025, 2026] {
            try changeShow(#""starts_at":"\#(year)-11-29T19:30:00Z""#)
            #expect(try theatre.mail().isEmpty)
        }
    }

    @Test func aBuyerWhoComesAfterTheChangeGetsOnlyTickets() throws {
        try changeHall(Self.newAddress)
        _ = try theatre.commit(theatre.hold(1, at: hamlet, person("Bob")), by: "cash")
        let letters = try theatre.mail().filter { $0.mailbox == "Bob" }
        #expect(letters.map(\.subject) == ["Your tickets: Hamlet"])
    }

    // MARK: whose order

    @Test(arguments: [#""address":"56 Park Street""#, #""starts_at":"2026-11-30T19:30:00Z""#])
    func aPayLaterOrderThatIsPaidBeforeTheLetterStillHearsOfTheChange(fields: String) throws {
        let hold = try theatre.hold(1, at: hamlet, person("Bob"))
        let reserved = try theatre.commit(hold, by: "reservation")
        try only("Your reservation: Hamlet")
        let isMove = fields.contains("starts_at")
        if isMove { try changeShow(fields) } else { try changeHall(fields) }
        try theatre.report("succeeded", of: reserved)
        let subjects = try theatre.mail().filter { $0.mailbox == "Bob" }.map(\.subject)
        #expect(subjects == ["Your tickets: Hamlet", isMove ? "New date: Hamlet" : Self.heading])
    }

    @Test(arguments: [["S-A-1"], ["S-A-1", "S-A-2"]])
    func anExchangeBeforeTheLetterBringsTheNewsOnce(seats: [String]) throws {
        try changeHall(Self.newAddress)
        try changeShow(#""starts_at":"2026-11-30T19:30:00Z""#)
        let exchange = #""exchange":{"order_id":"\#(order)","seat_ids":\#(seats)}"#
        let hold = try theatre.hold(seats.count, at: hamlet, "\(person("Ann")),\(exchange)")
        _ = try theatre.commit(hold, by: "cash")
        try only("Your new tickets: Hamlet", "has moved from Sunday", "56 Park")
    }

    @Test func onlyTheNewHolderOfAnOrderHearsOfAChange() throws {
        try theatre.handOver(order, person("Bob"))
        try only("Your tickets: Hamlet")
        try changeHall(Self.newAddress)
        #expect(try only(Self.heading, "56 Park").mailbox == "Bob")
    }

    @Test func aChangeIsAnnouncedAlthoughAnotherLetterHasShownIt() throws {
        try changeHall(Self.newAddress)
        try theatre.ask("POST /events/\(hamlet)/resend", #""email":"Ann@example.org""#)
        #expect(try theatre.mail().map(\.subject) == ["Your tickets: Hamlet", Self.heading])
    }

    @Test func aBuyerFromBeforeTheUpgradeHearsOnlyOfAChange() throws {
        try theatre.keepOnlyReleasedLines()
        try changeShow(#""prices":{"S":1}"#)
        #expect(try theatre.mail().isEmpty)
        try changeHall(Self.newAddress)
        #expect(try only(Self.heading, "check the time and the place").text.contains("56 Park"))
    }

    // MARK: the feed

    @Test(arguments: [1, 2, 100])
    func theFeedReportsAHallsChangeOnceForEachComingShow(limit: Int) throws {
        var cursor = try #require(try theatre.read("/changes?after=latest")).string("next")
        try changeShow(#""ends_at":"2026-11-29T23:00:00Z""#)
        try changeHall(Self.newAddress)
        try theatre.ask("POST /orders/\(order)/refunds", #""amount":100"#)
        var changes: [JSONValue] = []
        for _ in 0..<8 {
            let page = try #require(try theatre.read("/changes?limit=\(limit)&after=\(cursor)"))
            changes += page.list("data")
            cursor = page.string("next")
        }
        try #require(changes.count > 3)
        #expect(changes[0]["ends_at_changed"] != nil && changes[0]["allotment"] == nil)
        #expect(changes.indices.filter { changes[$0]["venue_changed"] != nil } == [1, 2])
        let shows = changes[1...2].compactMap { $0["event"]?.string("event_id") }
        #expect(Set(shows) == Set(theatre.shows))
    }
}
