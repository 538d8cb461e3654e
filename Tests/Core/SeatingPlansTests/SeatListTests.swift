import API
import Inventory
import Primitives
import SeatingPlans
import Testing

private typealias Prices = KeyValuePairs<String, Int64>
private let hall = "Section,Row,Seat,Standing\nS,A,1-6,\nS,B,1-6,\nPit,,,50"

private func list(_ prices: Prices) -> [SectionPrice] {
    prices.map { SectionPrice(section: $0.key, amount: $0.value) }
}

private func draft(at venue: String = hall, _ prices: Prices = [:]) throws -> PriceDraft {
    var draft = PriceDraft(venue: try PlanFile(Array(venue.utf8)).plan)
    draft.prices = list(prices)
    return draft
}

extension PriceDraft {
    /// The merged prices, or the first error.
    fileprivate mutating func take(
        _ table: String, in currency: String = "EUR", columns: [String] = [], adding: Prices = [:]
    ) -> String {
        do {
            try read(
                seatList: Array(table.utf8), currency: currency, columns: columns,
                adding: list(adding))
        } catch {
            return error.errors[0].description
        }
        return prices.map { "\($0.section)=\($0.amount)" }.joined(separator: " ")
    }
}

/// A table of seats with a column of prices becomes an event's prices.
struct SeatListTests {
    private let table = """
        Section,Row,Seat,Standing,Category,Price
        S,A,"1,2,5,6",,Front,60
        S,A,3-4,,Premium,75
        S,B,1-6,,Back,45
        Pit,,,50,,20
        """

    private func price(_ cell: String, under name: String = "Price", in code: String) throws
        -> String
    {
        var draft = try draft(at: "Row,Seat\nA,1-2")
        return draft.take("Row;Seat;\(name)\nA;1-2;\(cell)", in: code)
    }

    @Test func equalPricesAreMergedAndNamed() throws {
        var draft = try draft()
        draft.categories = [SeatCategory(name: "premium", color: "#7a0a8c", seats: ["S-B-1"])]
        #expect(draft.take(table) == "S=6000 S-A-3..4=7500 S-B=4500 Pit=2000")
        #expect(draft.categories.map(\.name) == ["Premium", "Front", "Back"])
        #expect(
            draft.categories[0]
                == .init(id: "premium", name: "Premium", color: "#7a0a8c", seats: ["S-A-3..4"]))
        #expect(draft.warnings == [])
    }

    @Test func extraPricesWinOverTheFileExceptTheRest() throws {
        var draft = try draft()
        #expect(draft.take(table, adding: ["S": 1, "S-A-1": 2, "*": 3]) == "S=1 S-A-1=2 Pit=2000")
        #expect(draft.warnings.first?.hasPrefix("the price for * applies to no seat") == true)
    }

    @Test func seatsThatTheFileLacksNeedAPrice() throws {
        let part = "Section,Row,Seat,Price\nS,A,1-6,10"
        var new = try draft()
        #expect(new.take(part).hasPrefix("the file lacks S-B-1 and 55 more; add"))
        #expect(new.take(part, adding: ["*": 5]) == "S=1000 S-B=5 Pit=5")
        var old = try draft(["*": 7])
        #expect(old.take(part) == "S=1000 S-B=7 Pit=7")
        #expect(old.warnings == [])
        #expect(old.notes.last == "the file lacks S-B-1 and 55 more; these seats keep their prices")
    }

    @Test(
        arguments: [
            ("$45.00", "USD", 4_500), ("45,50 €", "EUR", 4_550), ("EUR 1.045,5", "EUR", 104_550),
            ("1 045,50", "EUR", 104_550), ("Fr. 45.-", "CHF", 4_500), ("¥4,500", "JPY", 4_500),
            ("45 zł", "PLN", 4_500), ("0", "EUR", 0),
        ])
    func pricesAreReadAsPeopleWriteThem(_ cell: String, _ code: String, _ amount: Int) throws {
        #expect(try price(cell, in: code) == "*=\(amount)")
    }

    @Test(arguments: [
        "$45", "45 USD", "", "free", "-5", "(5)", ".50", "1.200", "4 5", "40-50", "½",
    ])
    func doubtfulPriceIsAnError(_ cell: String) throws {
        #expect(try price(cell, in: "EUR").hasPrefix("line 2, Price"))
    }

    @Test(
        arguments: [
            ("price_eur", "*=4500"), ("Preis (€)", "*=4500"), ("price_cents", "*=45"),
            ("price_usd", "in USD"), ("priceUSD", "in USD"), ("Price ($)", "in $"),
            ("Ticket price in EUR", "*=4500"), ("Price (KES)", "in KES"),
            ("Price level", "no column"), ("Price;Child price", "*=4500"),
            ("Price;Preis", "several columns"),
        ])
    func theColumnsNameSaysWhatItHas(_ name: String, _ result: String) throws {
        #expect(try price("45", under: name, in: "EUR").contains(result))
    }

    @Test(arguments: [
        "price_multiplier", "extra_price", "unit_amount", "Amount", "Total price", "Price fee",
        "Price (VIP)", "Price %", "Price 2", "Zone price", "Preisfaktor",
    ])
    func aColumnThatOnlySoundsLikePricesIsNamedAndNotTaken(_ name: String) throws {
        let message = try price("45", under: name, in: "EUR")
        #expect(message.contains("no column is named Price") && message.contains(": \(name)."))
    }

    @Test(
        arguments: [
            ("Section,Price\nS,45\npit,20", "S=4500 Pit=2000"),
            ("Section,Row,Price\nS,A,60\n,B,45\nPit,,20", "S=6000 S-B=4500 Pit=2000"),
            ("Section,Row,Price\nS,A,60\nS,,45", "S=6000 S-B=4500 Pit=7"),
            ("Row,Price\n\"A,B\",45", "S=4500 Pit=7"),
            ("seat_id,Price\nS-A-2,1", "S=7 S-A-2=100 Pit=7"),
            ("Section,Row,seat_id,Price\nS,A,S-A-2,1", "S=7 S-A-2=100 Pit=7"),
            ("Section,Row,Seat,Price\nS,A,2,1\nS,B,5,1", "S=7 S-A-2=100 S-B-5=100 Pit=7"),
            ("Section,Price\nS,45\nS,50", "line 3, Section \"S\": already has another price above"),
            ("Section,Price\nBox,45", "line 2, Section \"Box\": the venue has no such section"),
            ("Section,Price\n", "the table has no prices"),
        ])
    func listsOfSectionsRowsAndSomeSeatsAreRead(_ table: String, _ prices: String) throws {
        var draft = try draft(["*": 7])
        #expect(draft.take(table) == prices)
        #expect(draft.warnings == [])
    }

    @Test func theColumnsAndEachPriceAreShownAndAFreeSeatIsAskedAbout() throws {
        var draft = try draft(["*": 7])
        _ = draft.take("Section,Row,Seat,Price\nS,A,1-6,45\nS,B,4-4,0")
        #expect(draft.notes[0].hasSuffix("Seat as the seat, Price as the price"))
        #expect(draft.notes[1...2] == ["45.00 EUR for 6 seats", "0.00 EUR for 1 seat"])
        #expect(draft.warnings == ["anybody could book S-B-4 for nothing"])
    }

    @Test func aNumberThatMayCountARowsSeatsIsAskedAbout() throws {
        var draft = try draft(["*": 7])
        _ = draft.take("Section,Row,Seats,Price\nS,A,6,45")
        #expect(draft.warnings.first?.hasSuffix("write 1-6") == true)
    }

    @Test func tiersMayChangeWithinARowAndTheirNamesBeatTheirCodes() throws {
        var draft = try draft(["*": 7])
        _ = draft.take(
            "Section,Row,Seat,Pricing_Tier,Tier_Name,Price\nS,A,1-2,P2,Side,20\nS,A,3-6,P1,Best,48")
        #expect(draft.categories.map(\.name) == ["Side", "Best"])
    }

    /// Spreadsheets and people write one table in many forms.
    @Test(arguments: 1...200 as ClosedRange<UInt64>)
    func everyFormOfAListGivesItsPrices(seed: UInt64) throws {
        var random = PRNG(seed: seed)
        func pick<Value>(_ values: Value...) -> Value {
            values[random.next(in: 0...values.count - 1)]
        }
        let amounts = (0..<2).map { _ in random.next(in: 100...99_999) }
        let (separator, end) = (pick(",", ";", "\t", "|"), pick("\n", "\r\n", "\r"))
        let seats = pick(["Seat", "1-6", "1-6"], ["Remark", "", "a \"\"b\"\"; c"])
        let prices = amounts.map { amount in
            "\(amount / 100)\(pick(".", ","))\(amount / 10 % 10)\(amount % 10)\(pick("", " €"))"
        }
        let columns = [
            [pick("Section", "SECTION", " section "), "S", "S"], [pick("Row", "Reihe"), "A", "B"],
            seats, [pick("Price", "price_eur", "Preis (€)")] + prices,
        ].map { (random.next(), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
        var text = pick("", "\u{FEFF}") + pick("", "Prices for the spring\(end)\(end)")
        for line in 0..<3 {
            let cells = columns.map { $0[line] }.map {
                $0.contains(separator) || $0.contains("\"") || pick(true, false) ? "\"\($0)\"" : $0
            }
            text += cells.joined(separator: separator) + end + pick("", end, separator + end)
        }
        var (varied, clean) = (try draft(["*": 7]), try draft(["*": 7]))
        let expected = clean.take("Row,price_cents\nA,\(amounts[0])\nB,\(amounts[1])")
        #expect(varied.take(text) == expected && expected.hasPrefix("S="), "\(text)")
    }

    @Test(
        arguments: [
            ("S,A,1-6,5,NGN", "isn't the event's currency"), ("S,C,1-6,5,", "has no seat S-C-1"),
            ("S,A,1-6,5,\nS,A,3,9,", "already appears"), ("Pit,A,1-2,5,", "has no seat Pit-A-1"),
        ])
    func linesThatContradictTheEventAreErrors(_ lines: String, _ reason: String) throws {
        var draft = try draft(["*": 1])
        #expect(draft.take("Section,Row,Seat,Price,Currency\n\(lines)").contains(reason))
    }

    @Test func unquotedDecimalCommaIsAnError() throws {
        var draft = try draft(["*": 1])
        #expect(draft.take("Section,Row,Seat,Price,Note\nS,A,1-6,45,50,").contains("in quotes"))
    }

    @Test(arguments: [
        "Section,Row,First seat,Last seat,Price\nS,A,1,2,5", "Section,Row,From,To,Price\nS,A,1,2,5",
        "Section,Row,Seat range,Price\nS,A,1-2,5", "Section,From row,To row,Price\nS,A,A,5",
    ])
    func aColumnThatMayNarrowALineIsRefused(_ table: String) throws {
        var draft = try draft(at: "Section,Row,Seat\nS,A,1-4\nS,B,1-4")
        #expect(draft.take(table, adding: ["*": 4000]).contains("some of a line's seats"))
    }

    @Test func aListMayMixSeatsRowsAndSections() throws {
        var draft = try draft(at: "Section,Row,Seat,Standing\nS,A,1-4,\nS,B,1-4,\nPit,,,9")
        var whole = draft
        #expect(
            draft.take("Section,Row,Seat,Price\nS,,,45\nS,B,4,7\n,B,,30\nPit,,,5")
                == whole.take(
                    "Section,Row,Seat,Standing,Price\nS,A,1-4,,45\nS,B,1-3,,30\nS,B,4,,7\nPit,,,9,5"
                ))
        #expect(draft.prices.count == 4)
    }

    @Test func theUserCanChooseTheColumn() throws {
        var draft = try draft(at: "Row,Seat\nA,1-2")
        #expect(draft.take("Row,Seat,Price,Wert\nA,1-2,1,2", columns: ["Wert=price"]) == "*=200")
        #expect(draft.take("Row,Seat,Wert\nA,1-2,4500", columns: ["Wert=price_cents"]) == "*=4500")
    }

    @Test(arguments: [
        ("X,1", "X,2", ["X A B"]), ("X,1", "Y,1", ["X A", "Y B"]), (",1", "Y,1", ["Y B"]),
    ])
    func categoriesHaveTheirSeatsWhateverTheyCost(
        _ first: String, _ second: String, _ expected: [String]
    ) throws {
        var draft = try draft(at: "Row,Seat\nA,1-2\nB,1-2")
        _ = draft.take("Row,Seat,Price band,Price\nA,1-2,\(first)\nB,1-2,\(second)")
        let found = draft.categories.map { ([$0.name] + ($0.seats ?? [])).joined(separator: " ") }
        #expect(found == expected)
    }

    /// The ids clash: section `A` has the id of a row, and seat `A-1` that of another row.
    @Test(arguments: 1...25 as ClosedRange<UInt64>)
    func mergedPricesGiveEverySeatItsPrice(seed: UInt64) throws {
        var random = PRNG(seed: seed)
        var (lines, expected) = (["section_id,Row,Seat,Price"], [String: Int64]())
        var amount: Int64 = 1
        for (section, row) in [
            ("", "A"), ("", "B"), ("A", "1"), ("A", "2"), ("S", "C"), ("S", "D"),
        ] {
            for label in random.next(below: 2) == 0 ? ["1", "2", "3", "4"] : ["7", "5", "x", "2"] {
                if random.next(in: 0...Int(seed % 6)) == 0 {
                    amount = Int64(random.next(in: 1...3))
                }
                lines.append("\(section),\(row),\(label),\(amount)")
                expected[(section.isEmpty ? "" : "\(section)-") + "\(row)-\(label)"] = amount * 100
            }
        }
        let table = lines.joined(separator: "\n")
        var draft = try draft(at: table)
        let result = draft.take(table)
        let layout = try #require(Layout(venue: Array(try body(table).utf8)))
        var event = CreateEvent.blank
        event.prices = draft.prices
        let content = EventContent(event: event, layout: layout, createdAt: .zero)
        for (seat, amount) in expected {
            let index = try #require(layout.index(ofSeat: seat))
            #expect(content.price(of: index, asType: nil) == amount, "\(seat) in \(result)")
        }
        #expect(draft.warnings == [])
    }
}

/// No price is without an effect in silence.
struct PriceWarningTests {
    private func warnings(_ prices: Prices, adult: Prices = [:], child: Prices = [:]) throws
        -> [String]
    {
        var draft = try draft(prices)
        draft.ticketTypes = [
            TicketType(id: "adult", name: "A", prices: list(adult)),
            TicketType(id: "child", name: "C", prices: list(child)),
        ]
        return draft.warnings.map { String($0.trimmingPrefix("the price for ")) }
    }

    @Test func ordinaryPricesGetNoWarning() throws {
        #expect(
            try warnings(["*": 3, "S-A": 6, "S-B-2..3": 9], child: ["S-A": 2, "Pit": 1]) == [])
    }

    @Test func priceUnderMoreSpecificOnesIsReported() throws {
        #expect(
            try warnings(["*": 3, "S-A": 6, "S-A-1..6": 9])
                == ["S-A applies to no seat, because S-A-1..6 is more specific"])
        #expect(
            try warnings(["*": 3], child: ["*": 1, "S": 1, "Pit": 1]) == [
                "* of the ticket type child applies to no seat, because S and 1 more are more "
                    + "specific"
            ])
    }

    @Test func typesPriceOverASeatsOwnIsReported() throws {
        let prices: Prices = ["*": 30, "S-A-1": 10, "S-B-1..2": 10]
        #expect(
            try warnings(prices, child: ["S": 20])
                == ["S of the ticket type child overrides the price for S-A-1 and 1 more"])
        #expect(try warnings(prices, child: ["S": 20, "S-A-1": 5, "S-B-1..2": 5]) == [])
        #expect(try warnings(prices, adult: ["S-B": 20]).count == 1)
    }

    @Test func priceThatTheDefaultTypeHidesIsReported() throws {
        let found = try warnings(["*": 30, "S-A": 60], adult: ["S": 50])
        #expect(found.count == 1 && found[0].hasPrefix("S-A applies to no seat with the default"))
    }

    @Test func categoryFollowsTheDefaultTypesPrices() throws {
        var draft = try draft(["*": 30])
        draft.ticketTypes = [TicketType(id: "adult", name: "A", prices: list(["S": 50]))]
        draft.categories = [30, 50, 70].map { (price: Int64) in
            SeatCategory(name: "P\(price)", price: price)
        }
        #expect(draft.warnings == ["no seat has the price of the category P70"])
    }
}
