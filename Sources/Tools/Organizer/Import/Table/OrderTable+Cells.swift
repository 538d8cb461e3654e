import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SeatingPlans

// Reads the cells of one line of a table of orders.

extension OrderTable {
    func number(in line: Line, _ tickets: [SoldOrder.Ticket]) throws(PlanError) -> String? {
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

    func tickets(in line: Line) throws(PlanError) -> [SoldOrder.Ticket] {
        let (section, row) = (try sheet.id(line, .section), try sheet.id(line, .row))
        // Prefer the column "seat", because another system's `seat_id` may be a key of its
        // database.
        let isByID = line.cells[.seat] == nil || isExport || isChosen(.seatID)
        let column: OrderColumn = isByID && sheet.columns[.seatID] != nil ? .seatID : .seat
        let cell = try sheet.id(line, column)
        func matches(_ label: String) -> [String] {
            guard column == .seat else { return hall.seats(labeled: label, section: nil, row: nil) }
            let mayBeID =
                row == nil || Self.range(label) == nil || seatsRepeatRows && !isChosen(.seat)
            return hall.seats(labeled: label, section: section, row: row, mayBeID: mayBeID)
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
        let seats = try named.map { label throws(PlanError) in
            let seats = matches(label)
            if seats.count == 1 { return seats[0] }
            if seats.isEmpty, let cell, cell.looksLikeDate || label.looksLikeDate {
                throw sheet.makeError(
                    line, column,
                    "the hall has no such seat. A spreadsheet may have turned seats such as 1-4 "
                        + "into a date; export the table again, and open this column as text")
            }
            let name = (column == .seatID ? [label] : [section, row, label].compactMap(\.self))
                .joined(separator: " ")
            throw sheet.makeError(
                line, column,
                seats.isEmpty
                    ? "the hall has no seat \(name)"
                    : "may be \(seats[0]) or \(seats[1]); name the section")
        }
        for case (let kind, let name?) in [(OrderColumn.section, section), (.row, row)]
        where seats.allSatisfy({ hall.isSeat($0, outside: name, kind) }) {
            throw sheet.makeError(
                line, kind,
                "isn't the seat's \(kind); correct the line, or add "
                    + "\(choice(sheet.columns[kind], nil))"
            )
        }
        return try (seats.count == 1 ? run(from: seats[0], in: line) : seats).map {
            SoldOrder.Ticket(seat: $0)
        }
    }

    /// The seats of a line that names its first one, and may have their number or the last one.
    private func run(from first: String, in line: Line) throws(PlanError) -> [String] {
        let column: OrderColumn = isChosen(.lastSeat) ? .lastSeat : .quantity
        guard isChosen(column), let text = try sheet.id(line, column) else { return [first] }
        let last = hall.seat(text, besides: first)
        let run = hall.run(from: first) {
            column == .quantity ? $0.count == Int(text) : $0.last == last
        }
        guard let run else {
            throw sheet.makeError(line, column, "the row has no such run of seats; name each")
        }
        return run
    }

    /// The labels of a range such as `1-4`.
    static func range(_ text: String) -> [String]? {
        let ends = text.split(omittingEmptySubsequences: false, whereSeparator: "-–".contains).map {
            UInt32($0)
        }
        guard ends.count == 2, let first = ends[0], let last = ends[1], first < last,
            last - first < 1_000
        else { return nil }
        return (first...last).map(String.init)
    }

    func money(in line: Line) throws(PlanError) -> Int64 {
        if let named = line.cells[.currency], !currency.isMeant(by: named) {
            throw sheet.makeError(line, .currency, "isn't the event's currency, \(currency.code)")
        }
        func amount(_ column: OrderColumn) throws(PlanError) -> Int64 {
            guard let text = line.cells[column] else {
                var advice = "write 0 for a free ticket"
                if isContinuation(line), hasTotals || column == .amount {
                    advice =
                        "the order's total stands only once, so "
                        + (hasTotals ? "repeat it on each line" : "write each line's share")
                }
                throw sheet.makeError(line, column, "is empty; \(advice)")
            }
            let isMinor = isExport || column == .minorPrice
            guard let amount = currency.amount(inCell: text, isMinor: isMinor), amount >= 0 else {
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

    func signedMoney(in line: Line) -> Int64 {
        line.cells[moneyColumn].flatMap { currency.amount(inCell: $0) } ?? 0
    }

    /// Any column's amount, without its sign.
    /// - Parameter whole: what a percentage is taken of.
    func amount(_ line: Line, at index: Int, of whole: Int64) -> Int64? {
        guard let text = line[index] else { return nil }
        if text.hasSuffix("%") || sheet.header[index].contains("%") {
            return Int8(text.filter { !"% ".contains($0) }.idText).map {
                whole &* Int64($0.magnitude) / 100
            }
        }
        let header = sheet.header[index].lowercased()
        let isMinor =
            moneyColumn == .minorPrice || header.hasSuffix("cents") || header.hasSuffix("minor")
        return currency.amount(inCell: text, isMinor: isMinor && Int64(text) != nil).map(abs)
    }

    func guest(in line: Line) -> String? {
        let parts = [line.cells[.guestFirstName], line.cells[.guestLastName]].compactMap(\.self)
        let name = line.cells[.guest] ?? parts.joined(separator: " ")
        // `Guest` may also say whether the buyer has no account.
        return !TicketState.isAnswer(name) && Self.isOneLine(name, bytesMax: 256) ? name : nil
    }

    func ticketType(in line: Line) throws(PlanError) -> String? {
        guard let text = line.cells[.ticketType] else { return nil }
        let ids = event.ticketTypes.compactMap(\.id)
        if ids.contains(text) { return text }
        let type = event.ticketTypes.first { type in
            [type.id, type.name].contains { $0?.lowercased() == text.lowercased() }
        }
        if let id = type?.id { return id }
        throw sheet.makeError(
            line, .ticketType,
            ids.isEmpty
                ? "the event has no ticket types; add them, or add "
                    + "\(choice(sheet.columns[.ticketType], nil))"
                : "must be one of \(ids.joined(separator: ", "))")
    }

    /// An order with only the fields that describe its buyer.
    func buyer(in line: Line) throws(PlanError) -> SoldOrder {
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
        buyer.name = (isWhole ? name : joinedName) ?? guest(in: line)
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

    private func text(_ line: Line, _ column: OrderColumn, bytesMax: Int, isID: Bool = false)
        throws(PlanError) -> String?
    {
        guard let text = isID ? try sheet.serialNumber(line, column) : line.cells[column] else {
            return nil
        }
        guard Self.isOneLine(text, bytesMax: bytesMax) else {
            throw sheet.makeError(line, column, "must be one line of up to \(bytesMax) bytes")
        }
        return text
    }

    private static func isOneLine(_ text: String, bytesMax: Int) -> Bool {
        text.utf8.count <= bytesMax
            && !text.unicodeScalars.contains { $0.properties.generalCategory == .control }
    }
}
