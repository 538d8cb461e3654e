import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import Daemons

struct LetterTests {
    private let theatre: Theatre
    private var hamlet: String { theatre.shows[0] }

    init() throws { theatre = try Theatre() }

    private func buy(by way: String, _ fields: String = person("Ann")) throws -> String {
        try theatre.commit(theatre.hold(2, at: hamlet, fields), by: way)
    }

    @discardableResult
    private func only(
        _ subject: String, to mailbox: String = "Ann", _ passages: String...,
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws -> Letter {
        let letters = try theatre.mail()
        try #require(letters.count == 1, "\(letters.map(\.text))", sourceLocation: sourceLocation)
        let letter = letters[0]
        #expect(
            [letter.subject, letter.mailbox] == [subject, mailbox], sourceLocation: sourceLocation)
        for passage in passages {
            #expect(letter.text.contains(passage), "\(letter.text)", sourceLocation: sourceLocation)
        }
        return letter
    }

    // MARK: pay-later orders

    @Test func aPayLaterOrdersNewPhoneNumberGetsNoLetterButItsNewAddressDoes() throws {
        let order = try buy(by: "reservation", person("Ann", address: "typo"))
        try only("Your reservation: Hamlet", to: "typo", "€80 is due", "Stalls, row A, seat 1: €40")
        try theatre.ask("PATCH /orders/\(order)", #""metadata":{"phone":"020 7946 0000"}"#)
        #expect(try theatre.mail().isEmpty)
        try theatre.ask("PATCH /orders/\(order)", person("Ann"))
        #expect(try only("Your reservation: Hamlet", "€80 is due").secrets.isEmpty)
    }

    @Test func aPayLaterOrderThatIsAlreadyPaidGetsOnlyItsTickets() throws {
        try theatre.report("succeeded", of: buy(by: "reservation"))
        try only("Your tickets: Hamlet")
    }

    @Test func aPayLaterOrderThatIsReleasedAndMadeAgainIsAnnouncedAgain() throws {
        let hold = try theatre.hold(2, at: hamlet, person("Ann"))
        for _ in 0..<2 {
            let order = try theatre.commit(hold, by: "reservation")
            try only("Your reservation: Hamlet", "€80 is due")
            try theatre.report("failed", of: order)
            try only("Your reservation has ended: Hamlet", "nothing to pay")
        }
    }

    @Test func aPayLaterOrderThatOutlastsItsShowIsCalledEnded() throws {
        _ = try buy(by: "reservation")
        try only("Your reservation: Hamlet")
        let end = #""starts_at":"2026-11-22T10:40:00Z","ends_at":"2026-11-22T10:45:00Z""#
        try theatre.ask("PATCH /events/\(hamlet)", end)
        try only("New date: Hamlet", "stay reserved")
        for _ in 0..<15 { theatre.pass(seconds: 60) }
        try only("Your reservation has ended: Hamlet", "nothing to pay")
    }

    @Test func aCancelledShowsPayLaterOrderGetsOneLetter() throws {
        _ = try buy(by: "reservation")
        try theatre.ask("PATCH /events/\(hamlet)", #""status":"cancelled""#)
        try only("The show is cancelled: Hamlet", "nothing to pay")
    }

    @Test func aSubscriptionGetsOneLetterWithTheSumOfItsDates() throws {
        let holds = try theatre.shows.map { try theatre.hold(1, at: $0, person("Ann")) }
        let ids = holds.map { $0.string("hold_id") }
        let form = #""metadata":{"sale_holds":"\#(ids.joined(separator: " "))"}"#
        for id in ids { try theatre.ask("PATCH /reservations/\(id)", form) }
        let first = try theatre.commit(holds[0], by: "reservation")
        #expect(try theatre.mail().isEmpty)
        _ = try theatre.commit(holds[1], by: "reservation")
        try only("Your reservation: Hamlet", "€70 is due", "Tosca")
        try theatre.report("failed", of: first)
        try only("Your reservation has ended: Hamlet", "€30 is due", "Tosca")
    }

    @Test func aPayLaterOrderCannotClaimTheDatesOfAnotherSale() throws {
        let other = try theatre.hold(1, at: theatre.shows[1], person("Ann"))
        _ = try theatre.commit(other, by: "reservation")
        try only("Your reservation: Tosca")
        let hold = try theatre.hold(1, at: hamlet, person("Ann"))
        let ids = "\(hold.string("hold_id")) \(other.string("hold_id")) hold_x ../keys"
        try theatre.ask(
            "PATCH /reservations/\(hold.string("hold_id"))", #""metadata":{"sale_holds":"\#(ids)"}"#
        )
        _ = try theatre.commit(hold, by: "reservation")
        try only("Your reservation: Hamlet", "€40 is due")
    }

    @Test(arguments: ["de", "fr", "es", "it"])
    func aPayLaterOrderNamesItsAmountInTheHoldersLanguage(language: String) throws {
        let holder =
            #""user_id":"u","holder":{"email":"Ann@example.org","language":"\#(language)"}"#
        _ = try buy(by: "reservation", holder)
        let letter = try only("\(Theatre.languages.wording(for: language).reserved): Hamlet")
        #expect(letter.wording.language == language && letter.paragraphs[0].contains("80\u{A0}€"))
    }

    // MARK: dates

    @Test func anExchangeNamesTheFormerShowByTheDateThatItsTicketsHad() throws {
        let order = try buy(by: "cash")
        try only("Your tickets: Hamlet")
        let exchange = #""exchange":{"order_id":"\#(order)","seat_ids":["S-A-1","S-A-2"]}"#
        let hold = try theatre.hold(2, at: theatre.shows[1], "\(person("Ann")),\(exchange)")
        _ = try theatre.commit(hold, by: "cash")
        try theatre.ask("PATCH /events/\(hamlet)", #""starts_at":"2026-12-01T19:30:00Z""#)
        try only("Your new tickets: Tosca", "Hamlet, Sunday, 29 November")
    }

    @Test(arguments: [("29T22", "–22:00"), ("30T01", " – Monday, 30 November 2026 at 1:00")])
    func ticketsNameTheShowsEnd(end: String, text: String) throws {
        try theatre.ask("PATCH /events/\(hamlet)", #""ends_at":"2026-11-\#(end):00:00Z""#)
        _ = try buy(by: "cash")
        try only("Your tickets: Hamlet", "at 19:30\(text) UTC")
    }

    @Test func theFileOfStartsDropsDamagedLinesAndPastShows() throws {
        var disk = PosixDisk()
        let folder = try TemporaryDirectory()
        let now = WallTime(9_000_000_000)
        let lines = "past 1 - shown\nhuge \(Int64.max) - shown\ncut \(now.rawValue) - sho"
        try disk.writeFile("starts", in: folder.file(""), Array(lines.utf8))
        var file = try KnownStartsFile(folder.file("starts"), at: now)
        let details = KnownStart.Details(
            length: .seconds(60), venueDigest: String(repeating: "a", count: 32))
        let starts = [
            "new": KnownStart(time: now, zone: "Europe/Rome", details: details, isAnnounced: true),
            "released": KnownStart(time: now, zone: nil),
        ]
        try file.record(starts, at: now)
        #expect(try KnownStartsFile(folder.file("starts"), at: now).starts == starts)
    }

    // MARK: a seller's reports

    private func beginCheckout() throws -> String {
        let hold = try theatre.hold(2, at: hamlet, person("Ann")).string("hold_id")
        return try theatre.ask("POST /reservations/\(hold)/commit", #""paying":{}"#)
            .string("order_id")
    }

    private func report(charge: String, of order: String) throws {
        let payment = try #require(theatre.order(order).list("payments").first)
        try theatre.ask(
            "POST /payments/\(payment.string("payment_id"))",
            #""status":"succeeded","reference":"\#(charge)","refund_if_unused":true"#)
    }

    @Test(arguments: ["cancellation", "second charge", "late charge"])
    func lettersFollowASellersPayouts(cause: String) throws {
        let order = try beginCheckout()
        if cause == "late charge" {
            try theatre.report("failed", of: order)
            try theatre.ask("DELETE /reservations/\(theatre.order(order).string("hold_id"))")
            try theatre.ask(
                "POST /events/\(hamlet)/blocks", #""seat_ids":["S-A-1"],"blocked":true"#)
        } else {
            try report(charge: "ch_1", of: order)
            try only("Your tickets: Hamlet")
        }
        if cause == "cancellation" {
            try theatre.ask("POST /orders/\(order)/cancel")
            try only("Your order is cancelled: Hamlet", "We owe you €80")
        } else {
            try report(charge: "ch_2", of: order)
            try only("Your refund: Hamlet", "didn’t buy any tickets", "arranging a refund of €80")
        }
        let refund = try #require(theatre.order(order).list("open_refunds").first)
        let (failed, paid) = (
            "€80 to the card or account that paid has failed", "has been refunded"
        )
        for (reference, status, passage) in [
            ("a", "pending", nil), ("a", "failed", failed), ("a", "succeeded", nil),
            ("b", "succeeded", paid), ("b", "failed", failed), ("c", "pending", nil),
            ("c", "succeeded", paid),
        ] {
            try theatre.ask(
                "POST /payments/\(refund.string("refund_id"))/payout",
                #""status":"\#(status)","reference":"\#(reference)""#)
            if let passage { try only("Your refund: Hamlet", passage) }
            #expect(try theatre.mail().isEmpty)
        }
    }

    @Test func aLateLetterDoesNotCallAPayoutThatCameBackRefunded() throws {
        let order = try beginCheckout()
        try report(charge: "ch_1", of: order)
        let cancelled = try theatre.ask("POST /orders/\(order)/cancel")
        let refund = try #require(cancelled.list("open_refunds").first).string("refund_id")
        for status in ["succeeded", "failed"] {
            try theatre.ask(
                "POST /payments/\(refund)/payout", #""status":"\#(status)","reference":"a""#)
        }
        let letter = try only("Your order is cancelled: Hamlet", "has failed")
        #expect(!letter.text.contains("refunded"))
    }

    // MARK: money

    @Test(arguments: ["refund", "no refund", "exchange"])
    func theNextHolderHearsNothingOfASeatThatTheOrderLostBefore(way: String) throws {
        let order = try buy(by: "cash")
        try only("Your tickets: Hamlet")
        let seat = #""seat_ids":["S-A-1"]"#
        if way == "exchange" {
            let fields = #"\#(person("Ann")),"exchange":{"order_id":"\#(order)",\#(seat)}"#
            _ = try theatre.commit(theatre.hold(1, at: hamlet, fields), by: "cash")
        } else {
            let refund = way == "refund" ? "" : #","refund":0"#
            try theatre.ask("POST /orders/\(order)/cancel", seat + refund)
        }
        try theatre.handOver(order, person("Bob"))
        let letters = try theatre.mail().filter { $0.mailbox == "Bob" }
        #expect(letters.map(\.subject) == ["Your tickets: Hamlet"])
    }

    @Test(arguments: [false, true])
    func theNextHolderHearsNothingOfSeveralEarlierLosses(isPurchaseMailed: Bool) throws {
        let order = try theatre.commit(theatre.hold(3, at: hamlet, person("Ann")), by: "cash")
        if isPurchaseMailed { try only("Your tickets: Hamlet") }
        for seat in ["S-A-1", "S-A-2"] {
            try theatre.ask("POST /orders/\(order)/cancel", #""seat_ids":["\#(seat)"],"refund":0"#)
        }
        try theatre.handOver(order, person("Bob"))
        try only("Your tickets: Hamlet", to: "Bob")
    }

    @Test func aLateCancellationTellsTheNextHolderTheTicketsAndTheCreditorTheMoney() throws {
        let order = try buy(by: "cash")
        try only("Your tickets: Hamlet")
        try theatre.ask("POST /orders/\(order)/cancel", #""seat_ids":["S-A-1"]"#)
        try theatre.handOver(order, person("Bob"))
        let letters = try theatre.mail()
        let owed = letters.filter { $0.text.contains("We owe you €40") }
        #expect(owed.map(\.mailbox) == ["Ann"] && owed.flatMap(\.secrets).isEmpty)
        #expect(letters.contains { $0.mailbox == "Bob" && $0.tickets.count == 1 })
    }

    @Test func theNextHolderOfThePaidOrderHearsNothingOfARefundToItsCard() throws {
        let paid = try buy(by: "tok_visa")
        let exchange = #""exchange":{"order_id":"\#(paid)","seat_ids":["S-A-1"]}"#
        let hold = try theatre.hold(1, at: hamlet, "\(person("Ann")),\(exchange)")
        let kept = try theatre.commit(hold, by: "cash")
        try theatre.handOver(paid, person("Bob"))
        _ = try theatre.mail()
        try theatre.ask("POST /orders/\(kept)/cancel")
        try only("Your order is cancelled: Hamlet", "€40 has been refunded")
    }

    @Test func aRestartAfterACancellationsLetterDoesNotRepeatItsRefund() throws {
        let order = try buy(by: "cash")
        try only("Your tickets: Hamlet")
        try theatre.ask("POST /orders/\(order)/cancel")
        theatre.forgetsEachLetter = true
        try only("Your order is cancelled: Hamlet", "We owe you €80")
    }

    @Test(arguments: [false, true])
    func aRefundThatIsDueAgainAfterAWonDisputeIsAnnounced(isLate: Bool) throws {
        let order = try buy(by: "tok_visa")
        let payment = try theatre.order(order).list("payments")[0]
        try theatre.endDispute(of: payment, as: "lost")
        try only("Your tickets: Hamlet")
        try theatre.ask("POST /orders/\(order)/cancel")
        if !isLate { try only("Your order is cancelled: Hamlet", "already returned €80") }
        try theatre.endDispute(of: payment, as: "won")
        let letters = try theatre.mail().map(\.text)
        #expect(letters.count == (isLate ? 2 : 1) && !letters.joined().contains("no refund"))
        #expect(letters.last?.contains(/due again\.\s+€80 has been refunded/) == true)
    }
}
