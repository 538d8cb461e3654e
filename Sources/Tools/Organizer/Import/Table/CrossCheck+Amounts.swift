import CommandSupport
import SeatingPlans

// Compares the amounts that would be booked with the ignored columns that have money in them.

extension CrossCheck {
    private struct Amounts {
        let column: Column
        /// Without their signs, by line number.
        let values: [Int: Int64]
        /// Whether some lines have no amount.
        let hasGaps: Bool

        subscript(sale: Sale) -> Int64? { values[sale.line.number] }

        /// Whether some line has the amount that would be booked, which a fee never has.
        var agreesSomewhere: Bool {
            column.cells.contains { $0.sale.amount > 0 && self[$0.sale] == $0.sale.amount }
        }

        var isFee: Bool {
            let isWhole = column.isNamed(.net) && (agreesSomewhere || column.isNamed(.received))
            let isNetRefund = column.isNamed(.net) && column.isNamed(.refund)
            return column.isNamed(.fee) && !column.isNamed(.including) && !isWhole && !isNetRefund
        }

        /// Whether some lines have a negative amount, and the others have none.
        var isOccasionalDebit: Bool {
            (values.values.contains(0) || hasGaps)
                && column.cells.allSatisfy { self[$0.sale] == 0 || $0.text.hasPrefix("-") }
        }

        /// "Total paid" is what was paid, but "Total orders" and "Payment terms" aren't.
        func isPlainly(_ name: Vocabulary) -> Bool {
            column.isOnly(
                name, with: .total, .price, .filler, .numberDetail, .including, .fee, .currency)
        }
    }

    func otherAmount(among suspects: [Column]) -> Contradiction? {
        let all = columns.compactMap(amounts)
        // The user has decided against the column that would be read without any option.
        let usual = table.sheet.header.indices.compactMap { index -> (rank: Int, index: Int)? in
            let role = OrderColumn.meaning(table.sheet.header[index].plainWords.joined(), "")?.role
            return role.flatMap(OrderColumn.money.firstIndex).map { ($0, index) }
        }.min(by: <)
        let replaced = table.isChosen(table.moneyColumn) ? usual?.index : nil
        var rest = all.filter { each in
            !each.isFee && each.column.index != replaced
                && suspects.contains { $0.index == each.column.index }
        }
        func take(where isWanted: (Amounts) -> Bool) -> [Amounts] {
            defer { rest.removeAll(where: isWanted) }
            return rest.filter(isWanted)
        }
        let discounts = take { $0.column.isNamed(.discount) }
        let refunds = take { $0.column.isNamed(.refund) || $0.isOccasionalDebit }
        let debts = take { $0.column.isNamed(.debt) }
        let paid =
            take { $0.isPlainly(.received) || $0.column.isNamed(.received) && $0.agreesSomewhere }
            + take { $0.isPlainly(.total) }
        let mayBeListPrice =
            [.seatPrice, .price, .minorPrice].contains(table.moneyColumn)
            && !readsPayments && paid.isEmpty
        var found = (rest + paid).compactMap(ownPrices) + paid.compactMap { otherPayment($0, all) }
        if mayBeListPrice { found += discounts.compactMap { deduction($0, all, as: .discount) } }
        found += refunds.compactMap { deduction($0, all, as: .refunded) }
        return found.first ?? debts.compactMap(debt).first
    }

    private var readsPayments: Bool {
        Vocabulary.received.isIn(table.sheet.name(of: table.moneyColumn)?.plainWords ?? [])
    }

    /// Finds a "Price" beside several seats, or a "Total" on several lines of one order.
    var ambiguousAmount: Contradiction? {
        let (sale, roles): (Sale, [OrderColumn])
        let long = table.salesByOrder.filter { $0.count > 1 }
        if table.moneyColumn == .price,
            let found = table.sales.first(where: { $0.tickets.count > 1 && $0.amount > 0 })
        {
            sale = found
            roles =
                found.tickets[0].price > highestPrice
                ? [.amount, .seatPrice] : [.seatPrice, .amount]
        } else if table.moneyColumn == .total, let sales = long.first {
            sale = sales[1]
            let differ = long.contains { Set($0.compactMap { $0.line.cells[.total] }).count > 1 }
            let isOfLine = isPrice(sales.sum(\.amount), of: sale.tickets.count)
            roles =
                differ ? [.amount] : isOfLine ? [.amount, .orderTotal] : [.orderTotal, .amount]
        } else if let sales = repeatedTotal(among: long) {
            sale = sales[1]
            roles = [.orderTotal, .amount]
        } else {
            return nil
        }
        // An empty cell has its own error, which also prevents the import.
        guard sale.line.cells[table.moneyColumn] != nil else { return nil }
        let index = table.sheet.columns[table.moneyColumn]
        return Contradiction(
            finding: table.sheet.makeError(sale.line, table.moneyColumn, "is ambiguous"),
            remedies: roles.map { .column(table.choice(index, $0)) })
    }

    /// Finds an order with the price of all its seats on each line, such as 135.00 three times.
    /// - Parameter orders: those with several lines.
    private func repeatedTotal(among orders: [[Sale]]) -> [Sale]? {
        guard !table.hasTotals, !table.isExport, !table.isChosen(table.moneyColumn),
            orders.allSatisfy({ Set($0.map { table.signedMoney(in: $0.line) }).count == 1 })
        else { return nil }
        let singlePrices = Set(table.salesByOrder.filter { $0.count == 1 }.map { $0[0].amount })
        return orders.first { sales in
            let amount = table.signedMoney(in: sales[0].line)
            // A quantity explains the amount, and has a check of its own.
            let count = sales[0].line.cells[.quantity].flatMap { Int8($0.idText) } ?? 1
            return count <= 1 && amount / Int64(sales[0].tickets.count) > highestPrice
                && isPrice(amount, of: sales.reduce(0) { $0 + $1.tickets.count })
                && !singlePrices.contains(amount)
        }
    }

    /// Nil if the column has anything but amounts in the event's currency.
    private func amounts(in column: Column) -> Amounts? {
        let isCount = column.isNamed(.count) && !column.isNamed(.refund)
        // "Refunded to date" has amounts, but "Refund date" and "Discount code" don't.
        let isDeduction =
            column.isNamed(.refund, .discount)
            && column.cells.allSatisfy { [".", ","].contains($0.text.dropLast(2).suffix(1)) }
        guard !column.isNamed(.notMoney) || isDeduction, !isCount,
            !table.currency.isContradicted(by: column.header)
        else { return nil }
        var values: [Int: Int64] = [:]
        for (sale, text) in column.cells where text.contains(where: \.isNumber) {
            guard let value = table.amount(sale.line, at: column.index, of: sale.amount) else {
                if column.isNamed(.refund, .received, .discount) { continue }
                return nil
            }
            values[sale.line.number] = value
        }
        // Ones and zeros stand for yes and no.
        let areAnswers =
            column.cells.contains { $0.text == "1" }
            && column.cells.allSatisfy { ["0", "1"].contains($0.text) }
        return values.isEmpty || areAnswers && !isCountOfRefunds(column)
            ? nil
            : Amounts(column: column, values: values, hasGaps: values.count < table.sales.count)
    }

    private func isCountOfRefunds(_ column: Column) -> Bool {
        column.isNamed(.refund) && column.isNamed(.count)
    }

    /// The amounts that a cell may repeat: those of the line, of a seat, and of the order.
    private func readings(of sale: Sale) -> [Int64] {
        [sale.amount, sale.tickets[0].price, table.orders[sale.order].amount]
    }

    private func booking(of sale: Sale) -> String {
        "the line would be booked for \(table.currency.text(sale.amount))"
    }

    /// Whether the column may be about whole orders, because their lines all have one value.
    private func isRepeated(_ amounts: Amounts) -> Bool {
        let long = table.salesByOrder.filter { $0.count > 1 && amounts[$0[0]] ?? 0 > 0 }
        return !long.isEmpty
            && long.allSatisfy { sales in sales.allSatisfy { amounts[$0] == amounts[sales[0]] } }
    }

    /// Finds the seats' own prices beside a total, such as 60.00 and 20.00 beside 80.00.
    private func ownPrices(_ amounts: Amounts) -> Contradiction? {
        for role in [OrderColumn.seatPrice, .amount] {
            func value(_ sale: Sale) -> Int64 {
                (amounts[sale] ?? 0) &* (role == .amount ? 1 : Int64(sale.tickets.count))
            }
            // A column named "Amount" may repeat the order's total, too.
            func total(_ sales: [Sale]) -> Int64 {
                table.hasTotals ? sales.sum(\.amount) : sales[0].amount
            }
            let uneven = table.salesByOrder.first { sales in
                guard sales.count > 1, sales.allSatisfy({ amounts[$0] != nil }),
                    sales.contains(where: { abs(value($0) - $0.amount) > 1 })
                else { return false }
                let isPrice = amounts.column.isNamed(.price)
                guard table.hasTotals else {
                    return isPrice && sales.allSatisfy { $0.amount == sales.sum(value) }
                }
                // The total may include fees.
                return sales.sum(value) == total(sales)
                    || isPrice && sales.sum(value) < total(sales)
                        && Set(sales.map { amounts[$0] }).count > 1
            }
            guard let sale = uneven?[0] else { continue }
            let wasPaid = table.salesByOrder.allSatisfy { $0.sum(value) <= total($0) }
            return contradiction(
                amounts.column, sale, booking(of: sale), roles: wasPaid ? [role] : [])
        }
        return nil
    }

    /// Finds a payment or a total that differs by more than the table's fees and taxes.
    private func otherPayment(_ amounts: Amounts, _ all: [Amounts]) -> Contradiction? {
        // A fee may have any header, so each small amount may explain a difference.
        let fees = all.filter { other in
            other.isFee
                || !other.column.isNamed(.refund, .discount, .received, .total, .price)
                    && table.sales.allSatisfy { other[$0] ?? 0 <= $0.amount / 4 }
        }
        let isPaid = amounts.column.isNamed(.received)
        guard isPaid || !readsPayments && !table.hasTotals, !table.hasDeductions else { return nil }
        let sale = table.sales.first { sale in
            let order = table.orders[sale.order]
            // Under "Total", the price of one seat doesn't confirm a line with several.
            let isTotal = amounts.column.isNamed(.total) && !amounts.column.isNamed(.price)
            let readings = isTotal ? [sale.amount, order.amount] : self.readings(of: sale)
            guard let value = amounts[sale], !readings.contains(value) else { return false }
            // What the seller has received lacks the fees.
            let takings = fees.filter(\.isFee).reduce(sale.amount) { $0 &- ($1[sale] ?? 0) }
            if value == takings, !amounts.column.words.contains("paid") { return false }
            // A total may also cover fees, and lines that aren't read as part of this order.
            let hasOtherLines =
                table.leftOut[order.number] != nil || table.numberColumn == nil && !isPaid
            if value > order.amount,
                hasOtherLines || !isPaid && value - order.amount < order.amount / 2
            {
                return false
            }
            return ![[sale], table.salesByOrder[sale.order]].contains { sales in
                let sums = fees.prefix(8).reduce([0] as [Int64]) { sums, fee in
                    let extra = sales.sum { fee[$0] ?? 0 }
                    return sums + sums.map { $0 &+ extra }
                }
                return readings.contains { sums.contains(value &- $0) }
            }
        }
        guard let sale, let value = amounts[sale] else { return nil }
        let isNearOrder = abs(value - table.orders[sale.order].amount) < abs(value - sale.amount)
        let isOfOrder = isNearOrder || amounts.column.words.contains("order")
        let both: [OrderColumn] = isOfOrder ? [.orderTotal, .amount] : [.amount, .orderTotal]
        let single: [OrderColumn] =
            amounts.column.isNamed(.price) && !amounts.column.isNamed(.total) ? [.price] : [.amount]
        return contradiction(
            amounts.column, sale, booking(of: sale), roles: isRepeated(amounts) ? both : single)
    }

    /// Finds a refund or a discount, unless other values show that it is already deducted.
    private func deduction(_ amounts: Amounts, _ all: [Amounts], as role: OrderColumn)
        -> Contradiction?
    {
        guard !table.isChosen(role), role == .discount || !table.isChosen(.orderRefunded) else {
            return nil
        }
        let fullPrices = prices.union(table.sales.filter { amounts[$0] ?? 0 == 0 }.map(\.amount))
        let sale = table.sales.first { sale in
            guard let value = amounts[sale], value > 0, sale.amount > 0 else { return false }
            let full = sale.amount &+ value
            if role == .discount {
                let unit = sale.tickets[0].price
                // A percentage is taken of the full price.
                let isReduced = fullPrices.contains {
                    table.amount(sale.line, at: amounts.column.index, of: $0) == $0 - unit
                }
                if !prices.contains(unit),
                    isReduced || fullPrices.contains(full) || value > sale.amount
                {
                    return false
                }
            }
            // "Amount paid" is what was paid before any refund.
            return readsPayments || full == table.orders[sale.order].amount
                || !all.contains { $0[sale] == full }
        }
        guard let sale else { return nil }
        var roles = [role]
        // "Discounted price" is what remains, and not what is deducted.
        if role == .discount, amounts.column.isNamed(.price),
            table.sales.allSatisfy({ amounts[$0] ?? 0 >= $0.amount / 2 })
        {
            roles.insert(.amount, at: 0)
        }
        if role == .refunded, isRepeated(amounts) {
            roles.insert(
                .orderRefunded,
                at: table.hasTotals || amounts.column.words.contains("order") ? 0 : 1)
        }
        // An order's refund may be for the lines that are left out.
        let isUnclear =
            isCountOfRefunds(amounts.column)
            || role == .refunded && table.leftOut[table.orders[sale.order].number] != nil
        return contradiction(amounts.column, sale, booking(of: sale), roles: isUnclear ? [] : roles)
    }

    private func debt(_ amounts: Amounts) -> Contradiction? {
        // "Amount due" may simply be the price.
        let isPrice =
            amounts.column.words.contains("due")
            && table.sales.allSatisfy { readings(of: $0).contains(amounts[$0] ?? 0) }
        return table.sales.first { !isPrice && amounts[$0] ?? 0 > 0 }.map {
            contradiction(amounts.column, $0, "the line would be booked as paid")
        }
    }
}
