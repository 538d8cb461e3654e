import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SeatingPlans
import SystemIO

/// Turns `--price` and `--prices` into a request's fields, and warns of prices without effect.
struct EventPrices {
    /// The fields `prices` and, if a seat list has changed them, `price_categories`.
    struct Change {
        let fields: [JSONValue.Member]
        let warnings: [String]
    }

    private let arguments: ParsedArguments
    /// Each section's price as it was typed, because an amount can't be parsed until the event's
    /// currency is known.
    private var texts: [(section: String, amount: String)] = []
    private let file: (path: String, bytes: [UInt8])?

    var isEmpty: Bool { texts.isEmpty && file == nil }

    init(_ arguments: ParsedArguments) throws {
        self.arguments = arguments
        file = try arguments.value("--prices").map {
            ($0, try InputFile.bytes(at: $0, encoding: arguments.value("--encoding")))
        }
        guard file != nil || !arguments.hasAny(["--column", "--encoding"]) else {
            throw CommandError.misused("--column and --encoding require --prices")
        }
        for text in arguments.values("--price") {
            guard let equals = text.lastIndex(of: "=") else {
                throw CommandError.misused("--price must be SECTION=AMOUNT, not \(text)")
            }
            let section = String(text[..<equals])
            guard !texts.contains(where: { $0.section == section }) else {
                throw CommandError.misused("--price sets two prices for \(section)")
            }
            texts.append((section, String(text[text.index(after: equals)...])))
        }
    }

    /// - Parameter event: the event as it is now. A new one has only its venue and its currency.
    func change(of event: JSONValue, _ client: OrganizerClient) throws -> Change {
        guard let file else {
            // The command must work even if the venue can't be read for the warnings.
            var draft = try? draft(of: event, client)
            let ofCategories = try categoryPrices(of: event, draft)
            let prices = try typedPrices(event.currency, changing: event.prices, but: ofCategories)
            draft?.prices = prices
            return Change(
                fields: [prices.field("prices")] + ofCategories.asCategoryPrices,
                warnings: draft?.warnings ?? [])
        }
        var draft = try draft(of: event, client)
        let ofCategories = try categoryPrices(of: event, draft)
        let extra = try typedPrices(event.currency, changing: [], but: ofCategories)
        do {
            try draft.read(
                seatList: file.bytes, currency: event.currency.code,
                columns: arguments.values("--column"), adding: extra)
        } catch {
            throw SeatFile.failure(error, of: file.path, arguments.form)
        }
        for note in draft.notes { writeToStandardError("note: \(note)\n") }
        let names = draft.categories == event.priceCategories ? [] : [draft.categories.field]
        return Change(
            fields: [draft.prices.field("prices")] + names + ofCategories.asCategoryPrices,
            warnings: draft.warnings)
    }

    private func draft(of event: JSONValue, _ client: OrganizerClient) throws -> PriceDraft {
        var draft = try client.draft(atVenue: arguments.value("--venue") ?? event["venue_id"]?.text)
        draft.prices = event.prices
        draft.categories = event.priceCategories
        draft.ticketTypes = event.list("ticket_types").map {
            TicketType(id: $0["id"]?.text ?? "", name: "", prices: $0.prices)
        }
        return draft
    }

    /// The `--price` options that name a category, and no section, row or seat.
    private func categoryPrices(of event: JSONValue, _ draft: PriceDraft?) throws -> [SectionPrice]
    {
        let ids = event.priceCategories.map(\.id)
        let named = texts.filter {
            ids.contains($0.section) && draft?.seats(named: $0.section) == nil
        }
        let others = texts.filter { $0.amount != "none" }.map(\.section)
        if let key = draft?.keys(others, coveredBy: named.map(\.section)).first {
            throw CommandError(
                "the price of its category would replace that of \(key); set the category's "
                    + "price first, in a command of its own")
        }
        return try named.map {
            SectionPrice(section: $0, amount: try event.currency.minorUnits(of: $1))
        }
    }

    /// The old prices with the `--price` options applied.
    private func typedPrices(
        _ currency: Currency, changing old: [SectionPrice], but others: [SectionPrice]
    ) throws(CommandError) -> [SectionPrice] {
        var prices = old
        for (section, amount) in texts where !others.contains(where: { $0.section == section }) {
            let index = prices.firstIndex { $0.section == section }
            if amount == "none" {
                guard let index else { throw CommandError("\(section) has no price to remove") }
                prices.remove(at: index)
                continue
            }
            let price = SectionPrice(section: section, amount: try currency.minorUnits(of: amount))
            if let index { prices[index] = price } else { prices.append(price) }
        }
        return prices
    }

    /// Sends the fields. If they are too large for one request, the error says what to do.
    static func send<Answer>(
        _ fields: [JSONValue.Member], by send: ([UInt8]) throws -> Answer
    ) throws -> Answer {
        do {
            return try send(jsonBody(fields))
        } catch let error as CommandError where error.problem == .contentTooLarge {
            guard let prices = fields.first(where: { $0.key == "prices" }) else { throw error }
            let hasCategories = fields.contains { $0.key == "price_categories" }
            throw CommandError(
                "The prices need \(prices.value.members.count) keys, which are too many for one "
                    + (hasCategories ? "request beside the categories' seats" : "request")
                    + ". Give more neighbouring seats the same price. Nothing was done.")
        }
    }
}

extension JSONValue {
    fileprivate var prices: [SectionPrice] {
        (self["prices"]?.members ?? []).map {
            SectionPrice(section: $0.key, amount: $0.value.integer ?? 0)
        }
    }

    var priceCategories: [SeatCategory] {
        list("price_categories").map {
            SeatCategory(
                id: $0["id"]?.text, name: $0["name"]?.text ?? "", color: $0["color"]?.text,
                seats: $0["seats"] == nil ? nil : $0.list("seats").compactMap(\.text),
                price: $0["price"]?.integer)
        }
    }
}

extension OrganizerClient {
    /// A draft without prices, which knows the venue's seats.
    func draft(atVenue id: String?) throws -> PriceDraft {
        PriceDraft(venue: try PlanFile(try read(path("/venues", id ?? "")).bytes) { _ in nil }.plan)
    }
}

extension [SectionPrice] {
    fileprivate func field(_ name: String) -> JSONValue.Member {
        .init(name, .object(map { .init($0.section, .integer($0.amount)) }))
    }

    fileprivate var asCategoryPrices: [JSONValue.Member] {
        isEmpty ? [] : [field("category_prices")]
    }
}

extension [SeatCategory] {
    fileprivate var field: JSONValue.Member {
        let objects = map { category in
            JSONValue.object([
                .init("id", .string(category.id)), .init("name", .string(category.name)),
                .init("color", category.color.map(JSONValue.string) ?? .null),
                .init("seats", .array((category.seats ?? []).map(JSONValue.string))),
            ])
        }
        return .init("price_categories", .array(objects))
    }
}
