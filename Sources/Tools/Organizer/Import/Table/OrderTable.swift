import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SeatingPlans

// Reads the CSV table of `holdfast order import`, which another ticketing system has exported.
// Under the header `Order,Seat,Amount`, the lines `1001,A-1,45.00` and `1001,A-2,30.00` become one
// order with two tickets. Errors are collected with their lines, so that one run reports them all.

/// The orders in a table that has a line for each seat, or for each order.
struct OrderTable {
    typealias Line = Spreadsheet<OrderColumn>.Line

    /// A line with the tickets that it would book.
    struct SoldLine {
        let line: Line
        /// An index of `orders`.
        let order: Int
        /// At least one.
        let tickets: [SoldOrder.Ticket]

        var amount: Int64 { tickets.sum(\.price) }
    }

    private(set) var orders: [SoldOrder] = []
    /// The lines whose status isn't `paid`, each as an order without tickets.
    private(set) var voidLines: [SoldOrder] = []
    /// The same for the lines that `--skip` leaves out.
    private(set) var skippedLines: [SoldOrder] = []
    private(set) var errors: [PlanError]
    private(set) var notes: [String] = []
    private(set) var sales: [SoldLine] = []
    private(set) var salesByOrder: [[SoldLine]] = []
    /// How many of each order's seats are unpaid, skipped or for another show, by its number.
    private(set) var leftOut: [String: Int] = [:]

    let sheet: Spreadsheet<OrderColumn>
    let hall: HallSeats
    let event: EventOverview
    /// The column that says what was paid. `OrderColumn.money` lists the candidates.
    let moneyColumn: OrderColumn
    let numberColumn: OrderColumn?
    /// Whether each seat repeats its row, so that `3-4` is an id and not a range.
    let seatsRepeatRows: Bool
    let choices: [ColumnChoice]
    let skips: [LineSkip]
    private(set) var statusColumns: [Int] = []
    /// The statuses that aren't known. Their lines count as paid if the old system's figures match.
    private(set) var unknownStatuses: [PlanError] = []
    private var indexByNumber: [String: Int] = [:]
    /// What each order cost, by its number, if the table has totals and not prices.
    private var totals: [String: Int64] = [:]

    /// Whether `holdfast order list --csv` wrote the table, which then has minor units.
    var isExport: Bool { sheet.isExport }
    var currency: Currency { event.currency }
    var hasTotals: Bool { moneyColumn == .total || moneyColumn == .orderTotal }
    var hasDeductions: Bool { Self.deductions.contains(where: isChosen) }

    private static let deductions: [OrderColumn] = [.discount, .refunded, .orderRefunded]

    /// - Parameter skips: the values of `--skip`, as they were typed.
    init(
        _ file: [UInt8], choices: [ColumnChoice], skips: [String], for event: EventOverview,
        _ hall: HallSeats
    ) throws {
        let sheet = try Spreadsheet(
            file, choices: choices.map { ($0.name, $0.role) },
            exportColumns: OrderColumn.exportNames, meaning: OrderColumn.meaning)
        let has = { (column: OrderColumn) in sheet.columns[column] != nil }
        guard has(.seatID) || has(.seat) || has(.section) else {
            throw PlanError(
                line: nil,
                "no column is named Seat; begin the table with a line such as "
                    + "Order,Seat,Amount,Name,Email, or add --column NAME=seat")
        }
        let chosenMoney = choices.compactMap(\.role).first(where: OrderColumn.money.contains)
        guard let money = chosenMoney ?? OrderColumn.money.first(where: has) else {
            throw PlanError(
                line: nil,
                "no column has what was paid; add --column NAME=ROLE, with the role seat_price, "
                    + "amount (of the line) or order_total")
        }
        self.sheet = sheet
        self.choices = choices
        self.skips = try skips.map { try LineSkip($0, in: sheet) }
        self.event = event
        self.hall = hall
        errors = sheet.errors
        moneyColumn = money
        numberColumn = [.order, .reference].first(where: has)
        seatsRepeatRows = sheet.lines.allSatisfy { line in
            guard let row = line.cells[.row], let seat = line.cells[.seat] else { return true }
            return seat.hasPrefix(row.idText + "-")
        }
        try checkMoneyHeader()
        try checkUserColumn()
        // A table may have the order's status beside the ticket's, and a chosen one beside both.
        statusColumns = sheet.header.indices.filter {
            sheet.chosenColumns.contains($0)
                ? role(at: $0) == .status
                : OrderColumn.meaning(sheet.header[$0].plainWords.joined(), "")?.role == .status
        }
        notes = columnNotes
        let lines = soldLines()
        for line in lines {
            do throws(PlanError) { try read(line) } catch { errors.append(error) }
        }
        settleAmounts(Dictionary(lines.map { ($0.number, $0) }) { first, _ in first })
        if !voidLines.isEmpty { notes.append("lines that aren't paid: \(voidLines.count)") }
        notes += skipNotes
    }

    // MARK: columns

    func isChosen(_ role: OrderColumn) -> Bool { choices.contains { $0.role == role } }

    /// The option that gives a column this role. It has the column's number if the name won't do.
    func choice(_ index: Int?, _ role: OrderColumn?, show: String? = nil) -> ColumnChoice {
        let name = sheet.header[index ?? 0]
        let number = (index ?? 0) + 1
        let isUsable =
            name.first?.isLetter == true && !name.contains { $0.isNewline || $0 == "`" }
            && sheet.header.count { $0 == name } == 1
        let typed = sheet.chosenColumns.firstIndex(of: number - 1).map { choices[$0].name }
        return ColumnChoice(name: typed ?? (isUsable ? name : "\(number)"), role: role, show: show)
    }

    func role(at index: Int) -> OrderColumn? {
        if let position = sheet.chosenColumns.firstIndex(of: index) {
            return choices[position].role
        }
        if statusColumns.contains(index) { return .status }
        guard let role = sheet.columns.first(where: { $1 == index })?.key else { return nil }
        if role == numberColumn { return .order }
        if role == moneyColumn { return isExport && role == .price ? .minorPrice : role }
        let isForExport = [.refunded, .metadata, .reference].contains(role)
        return OrderColumn.money.contains(role) || isForExport && !isExport ? nil : role
    }

    /// A `user_id` outlasts an erasure, and the door can't search for it. So a name or an address
    /// must not become one.
    private func checkUserColumn() throws(PlanError) {
        guard let index = sheet.columns[.user], !isChosen(.user), !isExport,
            sheet.header[index].plainWords == ["user"]
                || sheet.lines.contains(where: { $0[index]?.contains(where: " @".contains) == true }
                )
        else { return }
        let options = [OrderColumn.name, .email, .user].map { choice(index, $0) }
        throw PlanError(
            line: nil,
            "the column \"\(sheet.header[index])\" may have names or addresses; add \(options[0]) "
                + "or \(options[1]), or \(options[2]) if these are the ids in your shop")
    }

    /// Tells the operator how each column was read, and which columns were ignored.
    private var columnNotes: [String] {
        let named = sheet.header.enumerated().filter { !$1.isEmpty }
        let read = named.compactMap { index, name in
            role(at: index).map { "\"\(name)\" as the \($0.rawValue)" }
        }
        let unread = named.filter { role(at: $0.offset) == nil }.map { "\"\($1)\"" }
        return ["read \(read.joined(separator: ", "))"]
            + (unread.isEmpty ? [] : ["ignored \(unread.joined(separator: ", "))"])
    }

    private func checkMoneyHeader() throws(PlanError) {
        let name = sheet.name(of: moneyColumn) ?? ""
        guard currency.amount(inCell: name) == nil else {
            throw PlanError(line: nil, "the table has no header; add a line that names its columns")
        }
        guard currency.other(in: name) != nil else { return }
        throw PlanError(
            line: nil,
            "the column \"\(name)\" isn't in the event's currency, \(currency.code); convert its "
                + "amounts and rename it, or import it into an event in its own currency")
    }

    // MARK: lines

    /// The lines that are for this show, are paid, and haven't been returned.
    private mutating func soldLines() -> [Line] {
        var sold = [Line]()
        let shows = zip(sheet.chosenColumns, choices).compactMap { index, choice in
            choice.show.map { (index: index, key: $0.normalized.lowercased()) }
        }
        let lines = sheet.lines.filter { !isTotal($0) }
        skippedLines = lines.filter(isSkipped).compactMap { leaveOut($0) }
        var returns = returns(amongSkipped: lines.filter(isSkipped))
        let kept = lines.filter { !isSkipped($0) }
        var otherShowCount = 0
        for line in kept {
            do throws(PlanError) {
                if let show = shows.first(where: { line[$0.index] == nil }) {
                    throw sheet.makeError(line, at: show.index, "is empty; name the line's show")
                }
                let isOwn = shows.allSatisfy { line[$0.index]?.lowercased() == $0.key }
                let state = isOwn ? state(of: line) : nil
                if state == .paid {
                    sold.append(line)
                    continue
                }
                if !isOwn { otherShowCount += 1 }
                if state == .cancelled || state == .failed && signedMoney(in: line) < 0 {
                    returns.append(line)
                }
                if state == .pending {
                    notes.append(
                        "line \(line.number) is left out because it isn't paid, so its seats "
                            + "stay on sale"
                    )
                }
                if let order = leaveOut(line), isOwn { voidLines.append(order) }
            } catch {
                errors.append(error)
            }
        }
        if otherShowCount > 0 { notes.append("lines of other shows: \(otherShowCount)") }
        if let show = shows.first, otherShowCount == kept.count {
            let values = ColumnValues(show.index, of: sheet, in: kept).summary ?? ""
            errors.append(PlanError(line: nil, "no line is for that show. The table has \(values)"))
        }
        return isExport || returns.isEmpty ? sold : remove(returns, from: sold)
    }

    /// Skipping a return must not bring its sale back. If that sale is skipped too, both just go.
    private func returns(amongSkipped lines: [Line]) -> [Line] {
        func order(_ line: Line) -> String? {
            try? number(in: line, (try? tickets(in: line)) ?? [])
        }
        let withSales = Set(lines.filter { signedMoney(in: $0) > 0 }.map(order))
        return lines.filter { signedMoney(in: $0) < 0 && !withSales.contains(order($0)) }
    }

    /// Counts the line's seats as left out, and returns its order without tickets.
    private mutating func leaveOut(_ line: Line) -> SoldOrder? {
        let tickets = (try? tickets(in: line)) ?? []
        guard let number = try? number(in: line, tickets) else { return nil }
        leftOut[number, default: 0] += tickets.count
        return SoldOrder(number: number, line: line.number)
    }

    /// A line that begins with "Sum" may still be an order, because that is also a surname.
    private func isTotal(_ line: Line) -> Bool {
        let number = numberColumn.flatMap { line.cells[$0] } ?? ""
        let isLabel = number.split(separator: " ").contains { String($0).isTotalLabel }
        guard isLabel || line.beginsLikeTotal else { return false }
        guard let tickets = try? tickets(in: line) else { return true }
        return tickets[0].isAnyPlace && isLabel
    }

    /// A line is paid only if none of its statuses says otherwise.
    private mutating func state(of line: Line) -> TicketState {
        let states = statusColumns.map { TicketState(line[$0] ?? "", under: sheet.header[$0]) }
        if let unsold = states.compactMap(\.self).first(where: { $0 != .paid }) { return unsold }
        for (index, state) in zip(statusColumns, states) where state == nil {
            unknownStatuses.append(
                sheet.makeError(
                    line, at: index,
                    "is unknown; write paid, pending or cancelled. If such seats aren't sold, add "
                        + "\(skip(index, line.text(at: index))). Once only sold ones are left, add "
                        + "\(choice(index, nil))"))
        }
        return .paid
    }

    /// Removes each sale that a line of its order reverses exactly, as -45.00 reverses 45.00. Other
    /// returns of a sold seat are errors. A cancelled line whose seat was sold again is no return.
    private mutating func remove(_ returns: [Line], from sold: [Line]) -> [Line] {
        func facts(_ line: Line) -> (tickets: [SoldOrder.Ticket], seats: [String], order: String) {
            let tickets = (try? tickets(in: line)) ?? []
            return (tickets, tickets.map(\.seat), (try? number(in: line, tickets)) ?? "")
        }
        let sales = sold.map(facts)
        let byOrder = Dictionary(grouping: sold.indices) { sales[$0].order }
        var bySeat: [String: Int] = [:]
        for index in sold.indices.reversed() {
            for seat in sales[index].seats { bySeat[seat] = index }
        }
        var removed: Set<Int> = []
        for line in returns {
            let back = facts(line)
            let amount = signedMoney(in: line)
            let own = (byOrder[back.order] ?? []).filter {
                !removed.contains($0)
                    && (back.seats.isEmpty || sales[$0].seats.contains(where: back.seats.contains))
            }
            let exact = own.first {
                sales[$0].seats == back.seats && signedMoney(in: sold[$0]) == -amount
            }
            if let exact, amount < 0 {
                removed.insert(exact)
                continue
            }
            if isSkipped(line) { continue }
            // A table may have its newest line first, so only the orders' numbers show a resale.
            func isResale(_ number: String) -> Bool {
                number.count == back.order.count && number > back.order
                    && (number + back.order).allSatisfy(\.isNumber)
            }
            let hasSeats = back.tickets.contains { !$0.isAnyPlace }
            let others = back.seats.compactMap { bySeat[$0] }.filter {
                !removed.contains($0) && !isResale(sales[$0].order)
            }
            let returned = amount < 0 ? own + others : hasSeats ? own : []
            guard let sale = returned.first else { continue }
            errors.append(
                sheet.makeError(
                    line, .status,
                    "returns what line \(sold[sale].number) has sold; remove this line, "
                        + "and keep only the seats and the amount that remain"))
        }
        return sold.indices.filter { !removed.contains($0) }.map { sold[$0] }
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
        let money = check(self.money(in:))
        let type = check(ticketType(in:))
        let buyer = check(self.buyer(in:))
        for index in tickets.indices {
            tickets[index].line = line.number
            tickets[index].price = money ?? 0
            tickets[index].type = type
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
        guard let money, hasTotals else { return }
        if let earlierTotal = totals.updateValue(money, forKey: number), earlierTotal != money {
            throw sheet.makeError(line, moneyColumn, "differs from line \(first) of the same order")
        }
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
        if let other = guest(in: line) ?? buyer.name, let name = orders[index].name, other != name {
            notes.append(
                "line \(line.number): an order has one name, so the door finds \"\(other)\" under "
                    + "\"\(name)\"")
        }
        orders[index].reference = order.reference ?? buyer.reference
        if order.metadata.isEmpty { orders[index].metadata = buyer.metadata }
    }

    /// Whether an earlier line belongs to the same order.
    func isContinuation(_ line: Line) -> Bool {
        (try? number(in: line, [])).flatMap { indexByNumber[$0] } != nil
    }

    // MARK: amounts

    /// Spreads the totals, deducts discounts and refunds, and lists what each line then books.
    private mutating func settleAmounts(_ lines: [Int: Line]) {
        let unsettled = orders
        orders = []
        for var order in unsettled {
            if let total = totals[order.number] { Self.spread(total, over: &order.tickets) }
            let own = Set(order.tickets.map(\.line)).sorted().compactMap { lines[$0] }
            for role in Self.deductions where isChosen(role) && !isExport {
                for line in own.filter({ $0.cells[role] != nil }).prefix(
                    role == .orderRefunded ? 1 : .max)
                {
                    deduct(role, in: line, from: &order)
                }
            }
            let tickets = Dictionary(grouping: order.tickets, by: \.line)
            guard !tickets.isEmpty else { continue }
            salesByOrder.append(
                own.compactMap { line in
                    tickets[line.number].map {
                        SoldLine(line: line, order: orders.count, tickets: $0)
                    }
                })
            orders.append(order)
        }
        sales = salesByOrder.flatMap(\.self)
    }

    /// Lowers the prices in proportion. Tickets that were refunded in full are left out.
    private mutating func deduct(_ role: OrderColumn, in line: Line, from order: inout SoldOrder) {
        let indexes = order.tickets.indices.filter {
            role == .orderRefunded || order.tickets[$0].line == line.number
        }
        var full = indexes.sum { order.tickets[$0].price }
        guard var rest = amount(line, at: sheet.columns[role] ?? 0, of: full), rest <= full else {
            let message = "must be an amount of up to \(currency.text(full))"
            return errors.append(sheet.makeError(line, role, message))
        }
        if role != .discount, rest == full, full > 0 {
            for index in indexes.reversed() { order.tickets.remove(at: index) }
            return voidLines.append(SoldOrder(number: order.number, line: line.number))
        }
        for index in indexes where rest > 0 {
            let price = order.tickets[index].price
            let share = Int64(Int128(rest) * Int128(price) / Int128(full))
            order.tickets[index].price -= share
            rest -= share
            full -= price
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
}
