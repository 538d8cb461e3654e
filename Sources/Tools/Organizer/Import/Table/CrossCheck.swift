import CommandSupport
import SeatingPlans

/// Looks for evidence against a table's reading in the columns that it has ignored.
///
/// Evidence is a word such as "cancelled", or numbers that add up to other orders. A date, a time
/// or an unknown word is none, because only the user can tell "Night: Friday" from "Class: 3B". The
/// import shows those as `ColumnValues`. A header alone is no evidence either. It only decides
/// between readings that the values allow, because a 2 may be two tickets, or gate 2.
struct CrossCheck {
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

        /// "No" under "Paid" means unpaid, but under "Paid by card" it only says how the buyer has
        /// paid. Likewise, a date under "Cancel by" is no cancellation.
        var isQualified: Bool {
            guard TicketState(header) == .paid else {
                return words.last == "by" && !header.lowercased().hasSuffix("ed by")
            }
            if words.contains(where: ["customer", "buyer", "guest", "client"].contains) {
                return false
            }
            let neutral: [Vocabulary] = [.paid, .state, .yes, .no]
            return words.contains("online")
                || words.drop { !Vocabulary.paid.has($0) }.contains { word in
                    !["in", "flag"].contains(word) && !neutral.contains { $0.has(word) }
                }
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
    func contradiction(
        _ column: Column, _ sale: Sale, _ finding: String, roles: [OrderColumn] = []
    ) -> Contradiction {
        Contradiction(
            finding: table.sheet.makeError(sale.line, at: column.index, finding),
            remedies: roles.map { .column(table.choice(column.index, $0)) },
            dismissal: table.choice(column.index, nil))
    }

    // MARK: the show and the state

    /// Finds another title beside this event's own, under a header such as "Event".
    private func otherShow(_ column: Column) -> Contradiction? {
        guard column.isOnly(.show, with: .showDetail), let name = table.event.name?.lowercased(),
            let own = column.cells.first(where: { $0.text.lowercased() == name }),
            let other = column.cells.first(where: { !$0.text.lowercased().contains(name) })
        else { return nil }
        var found = contradiction(column, other.sale, "isn't this show")
        found.remedies = [.column(table.choice(column.index, .show, show: own.text))]
        return found
    }

    private func otherState(_ column: Column) -> Contradiction? {
        let values = Set(column.cells.map(\.text))
        let states =
            column.isQualified
            ? TicketState.all(in: values, under: "") : table.states(in: column.index)
        let isNamed = column.isOnly(.state, with: .filler, .paid)
        let hasPaid = states.values.contains(.paid) || values.contains("OK")
        // A "Pickup status" may also be completed or pending.
        let isAboutPayment =
            isNamed || hasPaid && !column.isNamed(.state)
            || values.contains { $0.lowercased() == "paid" }
        let isRequired = TicketState(column.header) == .paid
        let sale = table.sales.first { sale in
            let text = sale.line.allCells[column.index] ?? ""
            if column.isNamed(.nearSubject), states[text] != .cancelled { return false }
            return switch states[text] {
            // Beside "Refunded at", the refund's amount says whether the buyer keeps the seats.
            case .cancelled: !column.isNamed(.refund) || !table.hasRefund(sale.line)
            case .unpaid: sale.amount > 0 || !isRequired
            case .failed, .pending: isAboutPayment
            case .partial:
                (isAboutPayment || column.isNamed(.refund)) && !table.hasRefund(sale.line)
            case .paid, .uneventful: false
            case nil: column.isNamed(.state) && Vocabulary.cancelled.isIn(text.plainWords)
            }
        }
        guard let sale else { return nil }
        let isReadable = column.cells.allSatisfy {
            states[$0.text] != nil && (states[$0.text] != .partial || table.hasRefund($0.sale.line))
        }
        var found = contradiction(
            column, sale, "the line would be booked as paid", roles: isReadable ? [.status] : [])
        // A partly refunded buyer keeps their seats. Skipping a return would leave its sale.
        let text = sale.line.allCells[column.index] ?? ""
        if !isReadable, !Vocabulary.partly.isIn(text.plainWords), !mayBeReturn(sale) {
            found.remedies = [.skip(table.skip(column.index, text))]
        }
        return found
    }

    private func mayBeReturn(_ sale: Sale) -> Bool {
        table.signedMoney(in: sale.line) < 0
            || table.salesByOrder[sale.order].count { $0.tickets[0].seat == sale.tickets[0].seat }
                > 1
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

    /// Finds a seat that wouldn't be booked. Under a header such as "Original seat" or "Companion",
    /// it counts only if the line has paid for one more seat.
    private func otherSeats(_ column: Column) -> Contradiction? {
        let others = column.words.filter { OrderColumn.meaning($0, $0)?.role != .seat }
        let qualifiers = others.filter { $0 != "id" && !Vocabulary.numberDetail.has($0) }
        let isLast = !qualifiers.isEmpty && qualifiers.allSatisfy(Vocabulary.last.has)
        let isNamed = others != column.words && qualifiers.isEmpty
        return column.cells.first { sale, text in
            let count = sale.tickets.count
            let isPaid = isPrice(sale.amount, of: count + 1) && !isPrice(sale.amount, of: count)
            // Short ids such as 7 or 3-4 may be anything.
            let hints = [isNamed, text.contains("-"), text.contains(where: \.isLetter)]
            guard isLast || (isNamed || isPaid) && hints.count(where: \.self) > 1 else {
                return false
            }
            let seat =
                isLast || !text.contains("-")
                ? table.hall.seat(text, besides: sale.tickets[0].seat) : text
            return table.hall.states[seat ?? ""] != nil
                && !table.orders[sale.order].tickets.contains { $0.seat == seat }
        }.map {
            contradiction(
                column, $0.sale, "this seat would stay on sale", roles: isLast ? [.lastSeat] : [])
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
        return Contradiction(
            finding: table.sheet.makeError(sale.line, .seat, "may be a range of seats, or one id"),
            remedies: [.seat, .seatID].map { .column(table.choice(index, $0)) })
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
