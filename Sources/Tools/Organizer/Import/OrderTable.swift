import API
import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SeatingPlans

// Reads the CSV table of `holdfast order import`, which another ticketing system has exported.
// Under the header `Order,Seat,Amount`, the lines `1001,A-1,45.00` and `1001,A-2,30.00` become one
// order with two tickets. Errors are collected with their lines, so that one run reports them all.

/// An order that another system has sold.
struct SoldOrder {
    struct Ticket {
        /// A seat's id, or a section's id if any of its standing places will do.
        var seat: String
        var isAnyPlace = false
        var line = 0
        var price: Int64 = 0
        var type: String?
    }

    /// The old system's number. If the table has none, the id of the order's first seat.
    let number: String
    let line: Int
    var tickets: [Ticket] = []
    var user, name, email, reference: String?
    var metadata: [JSONValue.Member] = []

    /// Identifies the order in every later run, because a payment's reference never changes. The
    /// prefix keeps a shop from mistaking it for one of its own charges when it pays refunds.
    var paymentReference: String { "import-\(number)" }
    var amount: Int64 { tickets.sum(\.price) }

    /// The owner of an order whose table names no user. Two events may each have an order 1001
    /// from different buyers, who must not share a user.
    static func placeholderUser(for paymentReference: String, event: String) -> String {
        let digest = SHA256.digest(Array("\(event) \(paymentReference)".utf8))
        return "import-" + Hex.encode(Array(digest.bytes.prefix(12)))
    }
}

/// The orders in a table that has a line for each seat, or for each order.
struct OrderTable {
    private typealias Line = Spreadsheet<OrderColumn>.Line

    /// What a line's status says about its order.
    private enum Status {
        case paid, pending, void

        /// Nil if the word isn't one that ticketing systems are known to use.
        init?(_ word: String) {
            switch word.lowercased() {
            case "confirmed", "paid", "sold", "booked", "completed", "valid", "bezahlt":
                self = .paid
            case "pending": self = .pending
            case "cancelled", "canceled", "refunded", "failed", "expired", "storniert": self = .void
            default: return nil
            }
        }
    }

    private(set) var orders: [SoldOrder] = []
    /// The lines whose status isn't `paid`, each as an order without tickets.
    private(set) var voidLines: [SoldOrder] = []
    private(set) var errors: [PlanError]
    private(set) var notes: [String] = []

    private let sheet: Spreadsheet<OrderColumn>
    private let hall: HallSeats
    private let currency: Currency
    private let ticketTypes: [EventOverview.TicketType]
    /// The column that says what was paid. `OrderColumn.money` lists the candidates.
    private let moneyColumn: OrderColumn
    private let numberColumn: OrderColumn?
    /// Whether `holdfast order list --csv` wrote the table, which then has minor units.
    private let isExport: Bool
    private var indexByNumber: [String: Int] = [:]
    /// What each order cost, by its number, if the table has totals and not prices.
    private var totals: [String: Int64] = [:]

    private static let symbols = ["EUR": "€", "GBP": "£", "JPY": "¥", "INR": "₹"]

    init(_ sheet: Spreadsheet<OrderColumn>, for event: JSONValue, _ hall: HallSeats)
        throws(PlanError)
    {
        let has = { (column: OrderColumn) in sheet.columns[column] != nil }
        guard has(.seatID) || has(.seat) || has(.section) else {
            throw PlanError(
                line: nil,
                "no column is named Seat; begin the table with a line such as "
                    + "Order,Seat,Amount,Name,Email")
        }
        guard let money = OrderColumn.money.first(where: has) else {
            throw PlanError(
                line: nil,
                "no column has what was paid; name it \"Seat price\", \"Amount\" (of the line) or "
                    + "\"Order total\"")
        }
        (self.sheet, self.hall, errors, moneyColumn) = (sheet, hall, sheet.errors, money)
        let overview = EventOverview(event)
        (currency, ticketTypes) = (overview.currency, overview.ticketTypes)
        isExport =
            sheet.name(of: .order) == "order_id"
            && sheet.lines.contains { $0.cells[.order].flatMap { OrderID($0) } != nil }
        numberColumn = [.order, .reference].first(where: has)
        notes = [sheet.encodingNote].compactMap(\.self) + columnNotes
        // Skip a line of totals, which begins with a word such as "Sum". If such a line names
        // seats, it is an order after all, because "Sum" is also a surname.
        for line in sheet.lines where !line.beginsLikeTotal || (try? tickets(in: line)) != nil {
            do throws(PlanError) { if try isSold(line) { try read(line) } } catch {
                errors.append(error)
            }
        }
        if !voidLines.isEmpty { notes.append("lines that aren't paid: \(voidLines.count)") }
        for index in orders.indices {
            if let total = totals[orders[index].number] {
                Self.spread(total, over: &orders[index].tickets)
            }
        }
        checkUnit(against: overview.prices)
        checkQuantities()
    }

    /// Tells the operator how each column was read, and which columns were ignored.
    private var columnNotes: [String] {
        var unused = OrderColumn.money.filter { $0 != moneyColumn }
        if !isExport {
            unused += [.refunded, .metadata] + (numberColumn == .order ? [.reference] : [])
        }
        var (read, unread) = ([String](), [String]())
        for (index, name) in sheet.header.enumerated() where !name.isEmpty {
            guard var column = sheet.columns.first(where: { $1 == index })?.key,
                !unused.contains(column)
            else {
                unread.append("\"\(name)\"")
                continue
            }
            if column == numberColumn { column = .order }
            if isExport, column == .price { column = .minorPrice }
            read.append("\"\(name)\" as the \(column.rawValue)")
        }
        return ["read \(read.joined(separator: ", "))"]
            + (unread.isEmpty ? [] : ["ignored \(unread.joined(separator: ", "))"])
    }

    private mutating func isSold(_ line: Line) throws(PlanError) -> Bool {
        guard let word = line.cells[.status] else { return true }
        switch Status(word) {
        case .paid: return true
        case .void: break
        case .pending:
            notes.append(
                "line \(line.number) is left out because it isn't paid, so its seats stay on sale")
        case nil:
            throw sheet.makeError(line, .status, "is unknown; write paid, pending or cancelled")
        }
        if let number = try? number(in: line, (try? tickets(in: line)) ?? []) {
            voidLines.append(SoldOrder(number: number, line: line.number))
        }
        return false
    }

    /// Adds the line to its order, and reports every bad cell. The seats of a bad line still count,
    /// so that a seat that is listed twice is found.
    private mutating func read(_ line: Line) throws(PlanError) {
        var found: [PlanError] = []
        defer { errors += found }
        func check<Value>(_ read: (Line) throws -> Value?) -> Value? {
            do { return try read(line) } catch {
                if let fault = error as? PlanError { found.append(fault) }
                return nil
            }
        }
        var tickets = check(self.tickets(in:)) ?? []
        let (money, type) = (check(self.money(in:)), check(ticketType(in:)))
        let buyer = check(self.buyer(in:))
        for index in tickets.indices {
            (tickets[index].line, tickets[index].price, tickets[index].type) = (
                line.number, money ?? 0, type
            )
        }
        if moneyColumn == .amount { Self.spread(money ?? 0, over: &tickets) }
        guard let number = try number(in: line, tickets) else { return }
        let index = indexByNumber[number] ?? orders.count
        if index == orders.count {
            indexByNumber[number] = index
            orders.append(SoldOrder(number: number, line: line.number))
        }
        orders[index].tickets += tickets
        let first = orders[index].line
        if let buyer { try merge(buyer, into: index, from: line) }
        guard let money else { return }
        if moneyColumn == .price, tickets.count > 1, money > 0 {
            throw sheet.makeError(
                line, .price,
                "may be for each seat or for all; name the column \"Seat price\" or \"Amount\"")
        }
        if moneyColumn == .total, first != line.number {
            throw sheet.makeError(
                line, .total,
                "may be for the line or for the order; name the column \"Amount\" or "
                    + "\"Order total\""
            )
        }
        guard [.total, .orderTotal].contains(moneyColumn) else { return }
        if let earlierTotal = totals.updateValue(money, forKey: number), earlierTotal != money {
            throw sheet.makeError(line, moneyColumn, "differs from line \(first) of the same order")
        }
    }

    /// Divides a total among the tickets. The first ones get the remainder: 10.00 for three seats
    /// is 3.34, 3.33 and 3.33.
    private static func spread(_ total: Int64, over tickets: inout [SoldOrder.Ticket]) {
        let count = Int64(tickets.count)
        for index in tickets.indices {
            tickets[index].price = total / count + (index < total % count ? 1 : 0)
        }
    }

    /// Reports lines whose quantity is more than their order's seats, because the seats that aren't
    /// named would stay on sale.
    private mutating func checkQuantities() {
        guard sheet.columns[.quantity] != nil else { return }
        var counts: [Int: Int] = [:]
        for order in orders {
            for ticket in order.tickets { counts[ticket.line] = order.tickets.count }
        }
        for line in sheet.lines {
            guard let count = counts[line.number], let text = try? sheet.id(line, .quantity),
                Int(text) ?? 0 > count
            else { continue }
            errors.append(
                sheet.makeError(line, .quantity, "is more than the order's seats; name each"))
        }
    }

    /// Reports prices that look like minor units. A price of 4500 without decimals, for seats that
    /// cost 45.00 today, is probably in cents.
    private mutating func checkUnit(against current: [EventOverview.Price]) {
        let highest = current.compactMap(\.amount).max() ?? 0
        let prices = orders.flatMap(\.tickets).map(\.price).filter { $0 > 0 }.sorted()
        let isMedianFarTooHigh = !prices.isEmpty && prices[prices.count / 2] / 20 > highest
        guard !isExport, moneyColumn != .minorPrice, currency.decimals > 0, highest > 0,
            isMedianFarTooHigh,
            !sheet.lines.contains(where: {
                $0.cells[moneyColumn]?.contains(where: ".,".contains) == true
            })
        else { return }
        errors.append(
            PlanError(
                line: nil,
                "the prices are far above the event's. If they are in minor units, name their "
                    + "column price_minor. If they are right, write them with decimals"))
    }
}

// MARK: cells

extension OrderTable {
    private func number(in line: Line, _ tickets: [SoldOrder.Ticket]) throws(PlanError) -> String? {
        guard let numberColumn else {
            guard !tickets.contains(where: \.isAnyPlace) else {
                throw PlanError(line: line.number, "standing places need a column named Order")
            }
            return tickets.map(\.seat).min()
        }
        guard let number = try text(line, numberColumn, bytesMax: 120, isID: true) else {
            throw sheet.makeError(
                line, numberColumn, "is empty; repeat the order's number on each of its lines")
        }
        // Replace a Holdfast order id with the order's short number. Anyone who knows the id can
        // open the tickets, so it must not get into the ledger.
        return OrderID(number).map { OrderNumber($0).text } ?? number
    }

    private func tickets(in line: Line) throws(PlanError) -> [SoldOrder.Ticket] {
        let (section, row) = (try sheet.id(line, .section), try sheet.id(line, .row))
        // Prefer the column "seat", because another system's `seat_id` may be a key of its
        // database.
        let isByID = line.cells[.seat] == nil || isExport
        let column: OrderColumn = isByID && sheet.columns[.seatID] != nil ? .seatID : .seat
        let cell = try sheet.id(line, column)
        func matches(_ label: String) -> [String] {
            column == .seatID
                ? hall.seats(labeled: label, section: nil, row: nil)
                : hall.seats(labeled: label, section: section, row: row)
        }
        let namesNoSeat = cell.map(matches)?.isEmpty ?? true
        if namesNoSeat,
            let standing = (cell ?? section).flatMap(hall.standingSection)
        {
            guard let count = Int(try sheet.id(line, .quantity) ?? "1"),
                1...HoldSeats.seatsMax ~= count
            else {
                throw sheet.makeError(
                    line, .quantity, "must be a number from 1 to \(HoldSeats.seatsMax)")
            }
            return Array(
                repeating: SoldOrder.Ticket(seat: standing, isAnyPlace: true), count: count)
        }
        // Ids may contain any separator, so a text is split only if it names no seat. It is split
        // at punctuation first, and then at blanks: `1, 3-5` gives 1, 3, 4 and 5.
        func labels(in text: String, _ separators: ArraySlice<String>) -> [String] {
            guard matches(text).isEmpty else { return [text] }
            guard let next = separators.first else { return Self.range(text) ?? [text] }
            return text.split(whereSeparator: next.contains).flatMap {
                labels(in: String($0).normalized, separators.dropFirst())
            }
        }
        let named = labels(in: cell ?? "", [",;|+\n\r\n", " "])
        guard !named.isEmpty else { throw sheet.makeError(line, column, "names no seat") }
        return try named.map { label throws(PlanError) in
            let seats = matches(label)
            if seats.count == 1 { return SoldOrder.Ticket(seat: seats[0]) }
            let name = (column == .seatID ? [label] : [section, row, label].compactMap(\.self))
                .joined(separator: " ")
            throw sheet.makeError(
                line, column,
                seats.isEmpty
                    ? "the hall has no seat \(name)"
                    : "may be \(seats[0]) or \(seats[1]); name the section")
        }
    }

    /// The labels of a range such as `1-4`.
    private static func range(_ text: String) -> [String]? {
        let ends = text.split(omittingEmptySubsequences: false, whereSeparator: "-–".contains).map {
            UInt32($0)
        }
        guard ends.count == 2, let first = ends[0], let last = ends[1], first < last,
            last - first < 1_000
        else { return nil }
        return (first...last).map(String.init)
    }

    private func money(in line: Line) throws(PlanError) -> Int64 {
        // Currencies whose code ends in D, such as USD and CAD, are taken to be dollars.
        let signs = [
            currency.code,
            Self.symbols[currency.code] ?? (currency.code.hasSuffix("D") ? "$" : currency.code),
        ]
        if let named = line.cells[.currency], !signs.contains(named.uppercased()) {
            throw sheet.makeError(line, .currency, "isn't the event's currency, \(currency.code)")
        }
        func amount(_ column: OrderColumn) throws(PlanError) -> Int64 {
            guard var text = line.cells[column]?.uppercased() else {
                throw sheet.makeError(line, column, "is empty; write 0 for a free ticket")
            }
            for sign in signs where text.hasPrefix(sign) || text.hasSuffix(sign) {
                text.replace(sign, with: "", maxReplacements: 1)
            }
            // A blank or an apostrophe separates thousands only if three digits follow.
            let groups = text.split { $0.isWhitespace || "'’".contains($0) }
            if groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }) {
                text = groups.joined()
            }
            let isMinor = isExport || column == .minorPrice
            let amount = isMinor ? Int64(text) : try? currency.minorUnits(inTable: text)
            guard let amount, 0...SectionPrice.amountMax ~= amount else {
                throw sheet.makeError(
                    line, column,
                    "is not an amount in \(currency.code) such as "
                        + (isMinor ? "4500" : currency.text(4500))
                )
            }
            return amount
        }
        // Deduct what was refunded, so that a later cancellation doesn't refund it again.
        let refunded = isExport && line.cells[.refunded] != nil ? try amount(.refunded) : 0
        return max(0, try amount(moneyColumn) - refunded)
    }

    private func ticketType(in line: Line) throws(PlanError) -> String? {
        guard let text = line.cells[.ticketType] else { return nil }
        let ids = ticketTypes.compactMap(\.id)
        if ids.contains(text) { return text }
        let type = ticketTypes.first { type in
            [type.id, type.name].contains { $0?.lowercased() == text.lowercased() }
        }
        if let id = type?.id { return id }
        throw sheet.makeError(
            line, .ticketType,
            ids.isEmpty
                ? "the event has no ticket types; add them, or remove the column"
                : "must be one of \(ids.joined(separator: ", "))")
    }

    /// An order with only the fields that describe its buyer.
    private func buyer(in line: Line) throws(PlanError) -> SoldOrder {
        var buyer = SoldOrder(number: "", line: line.number)
        if let text = line.cells[.email] {
            buyer.email = EmailAddress(text)?.text
            if buyer.email == nil { throw sheet.makeError(line, .email, "is not an email address") }
        }
        buyer.user = try text(line, .user, bytesMax: 128, isID: true)
        let parts = [
            try text(line, .firstName, bytesMax: 127), try text(line, .lastName, bytesMax: 127),
        ].compactMap(\.self)
        let name = try text(line, .name, bytesMax: parts.isEmpty ? 256 : 127)
        // Without a column for last names, "Name" is the last name: "Ann" and "Lee" give "Ann Lee".
        // But if "Name" already contains the other parts, it is the whole name.
        let nameParts = line.cells[.lastName] == nil ? parts + [name].compactMap(\.self) : parts
        let isWhole = name.map { name in parts.allSatisfy { name.contains($0) } } ?? false
        let joinedName = nameParts.isEmpty ? nil : nameParts.joined(separator: " ")
        buyer.name = isWhole ? name : joinedName
        guard isExport else { return buyer }
        buyer.reference = try text(line, .reference, bytesMax: 128)
        guard let text = line.cells[.metadata] else { return buyer }
        // Metadata may have 20 keys. One is left free, because the import may add its own.
        guard case .object(let members)? = try? JSONValue(parsing: Array(text.utf8)),
            members.count < 20,
            members.allSatisfy({ $0.value.text != nil }), text.utf8.count <= 2_000
        else {
            throw sheet.makeError(
                line, .metadata, "must be a JSON object of up to 19 texts and 2,000 bytes")
        }
        buyer.metadata = members.filter { $0.key != ImportMark.mailKey }
        return buyer
    }

    /// Adds a line's buyer to the order. An order's lines may name different guests, and then the
    /// first one is its holder.
    private mutating func merge(_ buyer: SoldOrder, into index: Int, from line: Line)
        throws(PlanError)
    {
        let order = orders[index]
        for (column, old, new) in [
            (OrderColumn.user, order.user, buyer.user),
            (.email, order.email?.lowercased(), buyer.email?.lowercased()),
        ]
        where old != nil && new != nil && old != new {
            throw sheet.makeError(line, column, "differs from line \(order.line) of the same order")
        }
        orders[index].user = order.user ?? buyer.user
        orders[index].email = order.email ?? buyer.email
        orders[index].name = order.name ?? buyer.name
        orders[index].reference = order.reference ?? buyer.reference
        if order.metadata.isEmpty { orders[index].metadata = buyer.metadata }
    }

    private func text(_ line: Line, _ column: OrderColumn, bytesMax: Int, isID: Bool = false)
        throws(PlanError) -> String?
    {
        guard let text = isID ? try sheet.serialNumber(line, column) : line.cells[column] else {
            return nil
        }
        guard text.utf8.count <= bytesMax,
            !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else {
            throw sheet.makeError(line, column, "must be one line of up to \(bytesMax) bytes")
        }
        return text
    }
}
