import CommandSupport
import Primitives
import SeatingPlans
import SystemIO

/// Compares a table's reading with the columns that it has ignored.
///
/// Each such column is read as a show, a state, seats, an order number and an amount in turn. If
/// that gives other orders, the import refuses. A header alone never causes that. It only decides
/// between readings that the values allow, because a 2 may be two tickets, or gate 2.
struct CrossCheck {
    struct Contradiction {
        let error: PlanError
        /// The most likely of the options that the error names.
        let remedy: ColumnChoice?
    }

    typealias Sale = OrderTable.SoldLine

    struct Column {
        let index: Int
        let header: String
        let words: [String]
        /// The sold lines that have a value in this column.
        let cells: [(sale: Sale, text: String)]

        init(_ index: Int, of table: OrderTable) {
            self.index = index
            header = table.sheet.header[index]
            words = header.plainWords
            cells = table.sales.compactMap { sale in sale.line.allCells[index].map { (sale, $0) } }
        }

        func isNamed(_ names: Vocabulary...) -> Bool { names.contains { $0.isIn(words) } }

        /// Whether the header has a word of `name`, and otherwise only words of `others`.
        func isOnly(_ name: Vocabulary, with others: Vocabulary...) -> Bool {
            isNamed(name)
                && words.allSatisfy { word in (others + [name]).contains { $0.has(word) } }
        }
    }

    let table: OrderTable
    let columns: [Column]
    /// All of the event's prices, whichever seats and ticket types they are for.
    let prices: Set<Int64>
    let highestPrice: Int64

    init(_ table: OrderTable) {
        self.table = table
        columns = table.unreadColumns.map { Column($0, of: table) }
        let event = table.event
        prices = Set((event.prices + event.ticketTypes.flatMap(\.prices)).compactMap(\.amount))
        highestPrice = prices.max() ?? 0
    }

    /// Settling a contradiction changes what later checks see, so only the first one is returned.
    var first: Contradiction? {
        guard !table.isExport else { return ambiguousAmount }
        let unchosen = columns.filter { !table.sheet.chosenColumns.contains($0.index) }
        let related = unchosen.filter { !$0.isNamed(.otherSubject) }
        let suspects = related.filter { !$0.isNamed(.nearSubject) }
        let checks: [(check: (Column) -> Contradiction?, candidates: [Column])] = [
            (otherShow, suspects), (otherState, related), (otherCurrency, related),
            (otherCount, suspects), (otherSeats, suspects), (otherRow, suspects),
        ]
        for (check, candidates) in checks {
            for column in candidates { if let found = check(column) { return found } }
        }
        // "Refunded to card" is money, but "Credit card" has a card's digits.
        let refunds = related.filter { $0.isNamed(.refund) && !$0.words.contains("credit") }
        let deductions = refunds + unchosen.filter { $0.isNamed(.discount) }
        return rangesReadAsIDs ?? otherOrders(among: suspects)
            ?? otherAmount(among: suspects + deductions) ?? ambiguousAmount
    }

    /// - Parameter roles: the readings that would settle it, with the most likely one first.
    /// - Parameter edit: what to change in the table, if no role settles it.
    func contradiction(
        _ column: Column, _ sale: Sale, _ finding: String, roles: [OrderColumn] = [],
        shows: [String] = [], edit: String = "Correct the table"
    ) -> Contradiction {
        let choices =
            roles.map { table.choice(column.index, $0) }
            + shows.map { table.choice(column.index, .show, show: $0) }
        let options = choices.map { "\($0) \($0.purpose)" }.joined(separator: ", or ")
        let message =
            "\(finding). \(choices.isEmpty ? edit : "Add \(options)"). If the column doesn't "
            + "matter, add \(table.choice(column.index, nil))"
        return Contradiction(
            error: table.sheet.makeError(sale.line, at: column.index, message),
            remedy: choices.first)
    }

    // MARK: the show and the state

    private func otherShow(_ column: Column) -> Contradiction? {
        let isNamed = column.isOnly(.show, with: .showDetail) && column.words != ["session", "id"]
        guard let start = table.event.startsAt.wallTime, let first = column.cells.first,
            isNamed || !column.isNamed(.order, .refund)
        else { return nil }
        var values = [String]()
        var keys = Set<String>()
        var seen: Set<String> = []
        for (_, text) in column.cells where seen.insert(text).inserted {
            if keys.insert(ColumnChoice.key(ofShow: text)).inserted { values.append(text) }
            // No series has so many shows.
            if values.count > 1_000 { return nil }
        }
        let times = values.compactMap { CellTime($0) ?? CellTime($0, in: start.text.prefix(4)) }
        let name = table.event.name?.lowercased()
        var own = values.filter { $0.lowercased() == name }
        if let name, own.isEmpty, column.cells.count == table.sales.count {
            let similar = values.filter { $0.lowercased().hasPrefix(name + " ") }
            if similar.count == 1 { own = similar }
        }
        if times.count == values.count {
            // Unlike orders, shows start at a quarter of an hour, and not only before this show.
            let lastWeek = start.rawValue / 86_400_000 - 7
            let shareMinute = times.allSatisfy { $0.minute != nil && $0.minute == times[0].minute }
            let areStarts =
                shareMinute
                || times.allSatisfy { time in
                    time.minute?.isMultiple(of: 15) ?? time.days.contains { $0 >= lastWeek }
                }
            let distances = times.map { $0.zoneDistance(from: start) ?? .max }
            let isNearUTC = table.event.timeZone?.hasPrefix("Europe") ?? true
            let distanceMax: Int64 = isNamed || shareMinute || !isNearUTC ? .max - 1 : 180
            // A matinee in the venue's zone may read like the evening's show in UTC.
            let local = table.event.timeZone.flatMap { localTime(start, in: $0) }
                .flatMap { CellTime(String($0.prefix("2031-01-16 19:30".count))) }
            func rank(_ index: Int) -> Int64 {
                guard let local, times[index].mayBe(local) else { return distances[index] }
                return -1
            }
            own = values.indices.filter { rank($0) <= distanceMax && (isNamed || areStarts) }
                .sorted { rank($0) < rank($1) }.map { values[$0] }
            if isNamed, own.isEmpty, !times[0].days.isEmpty {
                return contradiction(
                    column, first.sale, "isn't this event's start, \(start.text)",
                    edit: "Check that the table is for this event")
            }
        }
        guard values.count > 1, isNamed || !own.isEmpty else { return nil }
        let shows = Array((own.isEmpty ? values : own).prefix(3))
        return column.cells.first { $0.text != shows[0] }.map {
            contradiction(column, $0.sale, "the table has \(values.count) shows", shows: shows)
        }
    }

    private func otherState(_ column: Column) -> Contradiction? {
        let states = table.states(in: column.index)
        let values = Set(column.cells.map(\.text))
        let isNamed = column.isOnly(.state, with: .filler, .paid)
        let hasPaid = states.values.contains(.paid) || values.contains("OK") && !isNamed
        // A "Pickup status" may also be completed or pending.
        let isAboutPayment =
            isNamed || hasPaid && !column.isNamed(.state)
            || values.contains { $0.lowercased() == "paid" }
        // Under "Payment" alone, unknown words are methods, and under "State" they are places.
        let isStatus =
            column.words.contains { $0.contains("sta") || $0 == "etat" }
            && ![["state"], ["estado"], ["stato"]].contains(column.words)
        let mustBeKnown = isNamed && isStatus || column.isNamed(.state) && hasPaid
        let isRequired = TicketState(column.header) == .paid
        let found = table.sales.first { sale in
            let text = sale.line.allCells[column.index]
            let state = states[text ?? ""]
            if column.isNamed(.nearSubject), state != .cancelled { return false }
            return switch state {
            // Beside "Refunded at", the refund's amount says whether the buyer keeps the seats.
            case .cancelled: !column.isNamed(.refund) || !table.hasRefund(sale.line)
            case .unpaid: sale.amount > 0 || !isRequired
            case .failed, .pending: isAboutPayment
            case .partial:
                (isAboutPayment || column.isNamed(.refund)) && !table.hasRefund(sale.line)
            case .paid, .uneventful: false
            case nil:
                mustBeKnown && values.count > 1 && text != nil
                    || column.isNamed(.state) && Vocabulary.cancelled.isIn(text?.plainWords ?? [])
            }
        }
        guard let found else { return nil }
        let isReadable = column.cells.allSatisfy {
            states[$0.text] != nil && (states[$0.text] != .partial || table.hasRefund($0.sale.line))
        }
        return contradiction(
            column, found, "the line would be booked as paid", roles: isReadable ? [.status] : [],
            edit: "Write paid, pending or cancelled in each of the column's cells")
    }

    private func otherCurrency(_ column: Column) -> Contradiction? {
        let areCurrencies = column.cells.allSatisfy { _, text in
            text.count == 1 && text.allSatisfy(\.isCurrencySymbol)
                || Vocabulary.currency.has(text.lowercased())
        }
        let isPaid = column.isOnly(.received, with: .total, .currency)
        guard areCurrencies || isPaid, table.sheet.columns[.currency] == nil else { return nil }
        return column.cells.first {
            table.currency.isContradicted(by: "\(column.header) \($0.text)")
        }.map {
            contradiction(column, $0.sale, "isn't the event's currency, \(table.currency.code)")
        }
    }

    // MARK: the seats

    /// Whether an amount is what so many seats cost at one of the event's prices.
    func isPrice(_ amount: Int64, of count: Int) -> Bool {
        count > 0 && amount % Int64(count) == 0 && prices.contains(amount / Int64(count))
    }

    private func otherCount(_ column: Column) -> Contradiction? {
        // Unlike tickets, programmes and drinks aren't part of every line.
        let isOnEachLine = column.cells.count { Int8($0.text) ?? 0 > 0 } == table.sales.count
        let isNamed =
            column.isOnly(.count, with: .numberDetail, .filler, .total, .paid)
            && column.words != ["order", "count"]
            || column.isNamed(.quantity) && isOnEachLine
        guard !column.isNamed(.refund, .cancelled, .fee, .price, .discount),
            isNamed || column.cells.allSatisfy({ Int8($0.text) != nil })
        else { return nil }
        let counts = column.cells.map { (sale: $0.sale, count: Int(Int8($0.text.idText) ?? 0)) }
        // Without a known header, the amounts must rise with the counts.
        let units = Set(counts.map { $0.sale.amount / Int64(max(1, $0.count)) })
        let explainsAmounts =
            counts.allSatisfy { isPrice($0.sale.amount, of: $0.count) && $0.sale.amount > 0 }
            || units.count == 1 && units.allSatisfy { $0 > 100 }
                && Set(counts.map(\.sale.amount)).count > 1
        let explainsTotals = columns.contains { other in
            counts.allSatisfy { sale, count in
                sale.amount > 100
                    && table.amount(sale.line, at: other.index, of: 0) == sale.amount
                        &* Int64(count)
            }
        }
        guard isNamed || explainsAmounts || explainsTotals else { return nil }
        let mayBeOfOrder = column.isNamed(.order, .total) || table.sheet.columns[.quantity] != nil
        return counts.first { sale, count in
            let order = table.orders[sale.order]
            return count > order.tickets.count + table.leftOut[order.number, default: 0]
                || count > sale.tickets.count && !mayBeOfOrder
                    && (sale.tickets[0].isAnyPlace || explainsAmounts)
        }.map {
            let finding = "the line would book only \($0.sale.tickets.count)"
            return contradiction(column, $0.sale, finding, roles: [.quantity])
        }
    }

    private func otherSeats(_ column: Column) -> Contradiction? {
        let isLast = column.isNamed(.last)
        let isNamed = column.words.contains { OrderColumn.meaning($0, $0)?.role == .seat }
        guard !isLast || isNamed || column.words.count == 1 else { return nil }
        return column.cells.first { sale, text in
            // Short ids such as 7 or 3-4 may be anything.
            let hints = [isNamed, text.contains("-"), text.contains(where: \.isLetter)]
            guard isLast || hints.count(where: \.self) > 1,
                !column.words.contains("id") || text.contains("-")
            else { return false }
            let seat =
                isLast || !text.contains("-")
                ? table.hall.seat(text, besides: sale.tickets[0].seat) : text
            return table.hall.states[seat ?? ""] != nil
                && !table.orders[sale.order].tickets.contains { $0.seat == seat }
        }.map {
            contradiction(
                column, $0.sale, "this seat would stay on sale", roles: isLast ? [.lastSeat] : [],
                edit: "List all of the buyer's seats in one column")
        }
    }

    /// Whether the line was read as the seat `3-4`, but has the price of several seats.
    private func costsLikeRange(_ sale: Sale) -> Bool {
        guard let labels = sale.line.cells[.seat].flatMap(OrderTable.range) else { return false }
        return sale.tickets.count == 1 && sale.amount > 0 && isPrice(sale.amount, of: labels.count)
    }

    private func otherRow(_ column: Column) -> Contradiction? {
        guard table.sheet.columns[.row] == nil, let first = column.cells.first,
            column.cells.allSatisfy({ costsLikeRange($0.sale) && table.hall.hasRow($0.text) })
        else { return nil }
        return contradiction(column, first.sale, "may be the seats' row", roles: [.row])
    }

    private var rangesReadAsIDs: Contradiction? {
        guard let sale = table.sales.first, let index = table.sheet.columns[.seat],
            sale.line.cells[.row] != nil, table.sales.allSatisfy(costsLikeRange),
            !table.isChosen(.seat), !table.isChosen(.seatID)
        else { return nil }
        let range = table.choice(index, .seat)
        let id = table.choice(index, .seatID)
        let message = "add \(range) if this is a range of seats, or \(id) if it is one seat"
        return Contradiction(error: table.sheet.makeError(sale.line, .seat, message), remedy: range)
    }

    /// Without order numbers, a total that stands on three lines would be booked three times.
    private func otherOrders(among suspects: [Column]) -> Contradiction? {
        guard table.numberColumn == nil else { return nil }
        var best: (score: Int, column: Column, sale: Sale)?
        for column in suspects where column.cells.count == table.sales.count {
            let groups = Dictionary(grouping: column.cells, by: \.text)
            let isNamed = column.isNamed(.order)
            let repeated = column.cells.first { sale, text in
                let count = groups[text]?.count ?? 0
                guard count > 1, sale.amount > 0 else { return false }
                let isCode = text.contains(where: \.isNumber)
                let isHigh = sale.amount / Int64(sale.tickets.count) > highestPrice
                let isSum = isPrice(sale.amount, of: count) && isHigh
                return table.hasTotals ? isSum || isCode && (isHigh || isNamed) : isSum && isNamed
            }
            guard let repeated, CellTime(repeated.text) == nil,
                !repeated.text.dropLast(2).hasSuffix("."), !column.isNamed(.fee, .price, .count),
                groups.values.allSatisfy({ Set($0.map(\.sale.amount)).count == 1 })
            else { continue }
            let score = 2 * groups.count + (isNamed ? 1 : 0)
            if score > best?.score ?? 0 { best = (score, column, repeated.sale) }
        }
        return best.map {
            contradiction(
                $0.column, $0.sale, "its total would be booked for each of its lines",
                roles: [.order])
        }
    }
}
