import CommandSupport
import HTTPProtocol
import Testing

@testable import Daemons

struct RandomMailTests {
    /// The mail is written after every step, after every fifth, or after all of them.
    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func lettersTellEverybodyTheirOwnTicketsAndMoney(seed: UInt64) throws {
        var evening = try RandomEvening(seed: seed)
        var readers = Readers()
        let pace = [1, 5, 50][Int(seed % 3)]
        for step in 1...50 {
            if step == 40 { try evening.cancelShow() } else { try evening.step() }
            if step % pace == 0 {
                try readers.read(evening.theatre.mail(), of: evening)
                #expect(!evening.theatre.hasUnsentMail)
            }
        }
        #expect(evening.debts.count > 5)
    }
}

/// What people believe after reading their mail in order.
private struct Readers {
    /// By mailbox and seat.
    private var codes: [[String]: String] = [:]
    /// The orders of all codes that were ever sent.
    private var orderOfCode: [String: String] = [:]
    /// The states in which each refund was announced, by its id.
    private var announced: [String: [String]] = [:]
    /// The latest letter about an order, by mailbox and the order's number.
    private var latest: [[String]: Letter] = [:]

    mutating func read(_ letters: [Letter], of evening: RandomEvening) throws {
        let orders = try evening.orders.map(evening.theatre.order)
        for letter in letters {
            let own = orders.filter { evening.guests[$0.id]?.mailbox == letter.mailbox }
            let secrets = own.filter { !$0.codes.isEmpty }.flatMap { $0.codes + [$0.id] }
            #expect(Set(letter.secrets).isSubset(of: secrets), "\(letter.mailbox): \(letter.text)")
            let strangers = RandomEvening.names.filter { !letter.mailbox.hasPrefix($0) }
            let lines = letter.sections.flatMap(\.lines)
            #expect(!strangers.contains(where: lines.contains), "\(letter.text)")
            readSeats(in: letter)
            readMoney(in: letter, of: evening)
        }
        for order in orders {
            for code in order.codes { orderOfCode[code] = order.id }
            check(order, of: try #require(evening.guests[order.id]).mailbox)
        }
        let valid = Set(orders.flatMap(\.codes))
        for (key, code) in codes where !valid.contains(code) {
            #expect(evening.readdressed.contains(orderOfCode[code] ?? ""), "\(key) seems valid")
        }
        // A refund that a lost dispute has covered is gone if the dispute is won.
        for (id, debt) in evening.debts
        where debt.isRenewed || !evening.disputed.contains(debt.payment) {
            #expect(announced[id] != nil, "\(debt) isn't announced")
        }
    }

    private mutating func readSeats(in letter: Letter) {
        for paragraph in letter.paragraphs where paragraph.contains("no longer") {
            let seats = paragraph.split(separator: "\n").dropFirst()
            for seat in seats { codes[[letter.mailbox, "\(seat)"]] = nil }
        }
        for ticket in letter.tickets { codes[[letter.mailbox, ticket.seat]] = ticket.code }
        guard letter.heading != letter.wording.refund else { return }
        for line in letter.sections.flatMap(\.lines) { latest[[letter.mailbox, line]] = letter }
    }

    /// The card's owner may hear of a refund too, but is never asked to claim it.
    private mutating func readMoney(in letter: Letter, of evening: RandomEvening) {
        if letter.statements.contains(where: { $0.topic.hasPrefix("payer") }) {
            #expect(!letter.text.contains(/We owe you|pay it another way/), "\(letter.text)")
            return
        }
        var debts: [RandomEvening.Debt] = []
        for statement in letter.statements {
            guard let debt = evening.debts[statement.topic] else { continue }
            #expect(letter.mailbox.hasPrefix(debt.creditor), "\(debt): \(letter.text)")
            #expect(announced[statement.topic]?.last != statement.state, "\(letter.text)")
            announced[statement.topic, default: []].append(statement.state)
            debts.append(debt)
        }
        guard !debts.contains(where: { evening.disputed.contains($0.payment) }) else { return }
        let named = letter.paragraphs.filter { !$0.contains(/^In all|a difference|is due\./) }
            .flatMap { $0.matches(of: /€(\d+)(?:\.(\d\d))?/) }.compactMap {
                Int64("\($0.1)\($0.2 ?? "00")")
            }
        #expect(named.reduce(0, +) == debts.reduce(0) { $0 + $1.amount }, "\(letter.text)")
    }

    private func check(_ order: JSONValue, of mailbox: String) {
        let believed = order.seatIDs.map {
            codes[[mailbox, "Stalls, row A, seat \($0.dropFirst(4))"]]
        }
        #expect(order.codes.isEmpty || believed == order.codes, "\(mailbox): \(order.seatIDs)")
        guard order["payment"]?["reservation"] != nil, order.time("confirmed_at") == nil else {
            return
        }
        let text = latest[[mailbox, "Order number: \(order.string("number"))"]]?.text ?? ""
        let due = "€\(order.money("amount") / 100) is due"
        #expect(text.contains(order.isPayLater ? due : "nothing to pay"), "\(order.seatIDs)")
    }
}

extension JSONValue {
    fileprivate var id: String { string("order_id") }
    fileprivate var codes: [String] { list("tickets").map { $0.string("code") } }
}
