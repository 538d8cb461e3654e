import CommandSupport
import HTTPProtocol
import Inventory
import NodeRuntime
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import Daemons
@testable import Fuzzing

/// A node with two shows and a manual clock, and the mail program without its mail server.
final class Theatre {
    private let stage: NodeStage
    private let folder: TemporaryDirectory
    private var outbox: Outbox
    private var known: KnownStartsFile
    private var sentMail = SentMailCache()
    private var cursor = ""
    private var (counter, seatsSold) = (0, 0)
    /// As if the program were restarted after each letter.
    var forgetsEachLetter = false
    /// Seats cost 40.00 at the first, and 30.00 at the second.
    private(set) var shows: [String] = []
    private(set) var venue = ""

    static let languages = Languages(PageFiles.all)

    init() throws {
        stage = try NodeStage(Inventory(shardCount: 2), hasLimits: false)
        folder = try TemporaryDirectory()
        outbox = try Outbox(folder.file("outbox"))
        known = try KnownStartsFile(folder.file("starts"), at: .zero)
        let rows = #"[{"id":"A","seats":{"from":1,"to":400}}]"#
        let hall = #""name":"Hall","sections":[{"id":"S","name":"Stalls","rows":\#(rows)}]"#
        venue = try ask("POST /venues", hall).string("venue_id")
        for (name, price) in [("Hamlet", 4_000), ("Tosca", 3_000)] {
            let show = #"""
                "name":"\#(name)","venue_id":"\#(venue)","starts_at":"2026-11-29T19:30:00Z",
                "currency":"EUR","prices":{"S":\#(price)}
                """#
            shows.append(try ask("POST /events", show).string("event_id"))
        }
    }

    // MARK: the node

    /// A call that must succeed. The node then finishes what it has begun.
    /// - Parameter fields: the body, without its braces.
    @discardableResult
    func ask(_ call: String, _ fields: String = "") throws -> JSONValue {
        let answer = try send(call, body: "{\(fields)}")
        try #require(answer["code"] == nil, "\(call) \(fields): \(answer)")
        pass(seconds: 1)
        return answer
    }

    /// Nil if it isn't found.
    func read(_ path: String) throws -> JSONValue? {
        let answer = try send("GET \(path)", body: "")
        if answer["code"]?.text == "not_found" { return nil }
        try #require(answer["code"] == nil, "\(path): \(answer)")
        return answer
    }

    func order(_ id: String) throws -> JSONValue { try #require(try read("/orders/\(id)")) }

    func pass(seconds: Int64) { stage.pass(.seconds(seconds)) }

    private func send(_ call: String, body: String) throws -> JSONValue {
        let signature = NodeStage.signature(of: Array(body.utf8), at: stage.now.wall)
        let lines = [
            "\(call) HTTP/1.1", "Host: a", "Connection: close", "Idempotency-Key: k\(next())",
            "Authorization: Bearer \(NodeStage.key)", "Stripe-Signature: \(signature)",
            "Content-Type: application/json", "Content-Length: \(body.utf8.count)", "", body,
        ]
        let answer = try stage.send(Array(lines.joined(separator: "\r\n").utf8))
        return answer.body.isEmpty ? .null : try JSONValue(parsing: answer.body)
    }

    private func next() -> Int {
        counter += 1
        return counter
    }

    // MARK: the box office

    /// Seats that nobody has had at either show, as JSON.
    func newSeats(_ count: Int) -> String {
        seatsSold += count
        return "\((0..<count).map { "S-A-\(seatsSold - $0)" })"
    }

    func hold(_ count: Int, at show: String, _ fields: String) throws -> JSONValue {
        let seats = #""client_reservation_id":"h\#(next())","seat_ids":\#(newSeats(count))"#
        return try ask("POST /events/\(show)/reservations", "\(seats),\(fields)")
    }

    /// - Parameter way: `cash`, `reservation`, or a card's token.
    /// - Returns: the order's id.
    func commit(_ hold: JSONValue, by way: String) throws -> String {
        let amount = hold.money("amount")
        let cash = #""paid":{"method":"cash","reference":"R","amount":\#(amount),"currency":"EUR"}"#
        let ways = ["cash": cash, "reservation": #""paying":{"reservation":true}"#]
        let payment = amount <= 0 ? "" : ways[way] ?? #""payment_token":"\#(way)""#
        return try ask("POST /reservations/\(hold.string("hold_id"))/commit", payment)
            .string("order_id")
    }

    /// Gives the order to somebody else, with its link and its codes.
    func handOver(_ id: String, _ person: String) throws {
        let keeping = person.contains("user_id") ? #","keep_tickets":true"# : ""
        try ask("PATCH /orders/\(id)", person + keeping)
    }

    /// A till's report about a pay-later order.
    func report(_ status: String, of id: String) throws {
        let payment = try order(id)["payment"]?.string("payment_id") ?? ""
        let amount = #""expected_amount":\#(try order(id).money("amount"))"#
        try ask("POST /payments/\(payment)", #""status":"\#(status)","reference":"R",\#(amount)"#)
    }

    /// The bank's decision about all of a card payment.
    func endDispute(of payment: JSONValue, as status: String) throws {
        let webhook = #"""
            "id":"evt_\#(next())","type":"t","created":1,"data":{"object":"dispute",
            "payment_id":"\#(payment.string("reference"))","amount":\#(payment.money("amount")),
            "attempt_id":"\#(payment.string("payment_id"))","currency":"EUR","status":"\#(status)",
            "dispute_id":"dp_1"}
            """#
        try ask("POST /payments/webhooks/simulated", webhook)
    }

    /// The changes after the cursor, which it moves.
    func changes(after cursor: inout String) throws -> [ChangePage.Change] {
        let page = try #require(ChangePage(try read("/changes?after=\(cursor)")))
        cursor = page.next
        return page.changes.isEmpty ? [] : try page.changes + changes(after: &cursor)
    }

    // MARK: the mail

    /// The letters about all changes since the last call, except those that have to wait. Expects
    /// the same letters if changes are read again, or if an attempt is repeated.
    func mail() throws -> [Letter] {
        let sender = try #require(MailSender(typed: "box@localhost"))
        let lookup = FactsReader(sender, Self.languages, read: read)
        var again = cursor
        let jobs = try changes(after: &cursor).flatMap(MailJob.all)
        #expect(try changes(after: &again).flatMap(MailJob.all) == jobs)
        for job in jobs where job.isAboutWholeShow {
            try lookup.expandToOrders(job) { try outbox.add($0) }
        }
        try outbox.add(jobs.filter { !$0.isAboutWholeShow })
        var letters: [Letter] = []
        for job in outbox.due(at: .zero) {
            let facts = try lookup.facts(for: job, starts: known.starts, unsent: outbox.jobs)
            func writer() -> LetterWriter {
                LetterWriter(
                    job: job, facts: facts, sentMail: sentMail, shopURL: "", now: stage.now.wall)
            }
            do {
                let letter = try writer().letter()
                try known.record(writer().knownStarts(after: letter), at: .zero)
                if let letter {
                    sentMail.record(letter, for: job)
                    #expect(try writer().letter()?.text == letter.text)
                    letters.append(letter)
                    if forgetsEachLetter { sentMail = SentMailCache() }
                }
                try outbox.remove(job)
            } catch is LetterWriter.TooEarly {}
        }
        return letters
    }

    /// As if version 0.4.0 had written all letters so far.
    func keepOnlyReleasedLines() throws {
        var disk = PosixDisk()
        let lines = String(decoding: try disk.readFile(folder.file("starts")), as: UTF8.self)
            .split(separator: "\n").filter { $0.split(separator: " ").count == 4 }
        try disk.writeFile("starts", in: folder.file(""), Array(lines.joined(separator: "\n").utf8))
        known = try KnownStartsFile(folder.file("starts"), at: .zero)
    }

    var hasUnsentMail: Bool { !outbox.isEmpty }
}

extension JSONValue {
    func string(_ key: String) -> String { self[key]?.text ?? "" }
}

/// A user with a holder, as fields of a body.
func person(_ name: String, user: String? = nil, address: String? = nil) -> String {
    let holder = #"{"name":"\#(name)","email":"\#(address ?? name)@example.org"}"#
    return #""user_id":"\#(user ?? name)","holder":\#(holder)"#
}

extension Letter {
    /// The address without its domain.
    var mailbox: String { String(recipient.text.prefix { $0 != "@" }) }

    /// Everything that opens an order or a door.
    var secrets: [String] {
        let links = sections.map(\.link?.url)
        return tickets.map(\.code)
            + links.compactMap { $0?.split(separator: "/").last }.map(String.init)
    }
}
