import CommandSupport
import Primitives
import SeatingPlans

// Finds orders whose cells can all be read, but may mean something else. It looks only at the
// columns that the import reads. If the old system's figures match the table's, they settle this.

extension OrderTable {
    var doubts: [PlanError] {
        var errors = unknownStatuses + missingStatuses
        checkVagueHeader(&errors)
        checkUnit(&errors)
        checkQuantities(&errors)
        checkTotals(&errors)
        return errors
    }

    /// Finds the further lines of an order that isn't paid, if only first lines have a status.
    private var missingStatuses: [PlanError] {
        guard let numberColumn, !statusColumns.isEmpty else { return [] }
        let orders = Dictionary(grouping: sheet.lines) { $0.cells[numberColumn] }.values
            .filter { $0.count > 1 }.sorted { $0[0].number < $1[0].number }
        let laterLines = orders.flatMap { $0.dropFirst() }
        return statusColumns.flatMap { index -> [PlanError] in
            let header = sheet.header[index]
            guard laterLines.allSatisfy({ $0[index] == nil }),
                TicketState("", under: header) == .paid
            else { return [] }
            return orders.compactMap { lines in
                guard TicketState(lines[0][index] ?? "", under: header) ?? .paid != .paid,
                    !lines.dropFirst().allSatisfy(isSkipped)
                else { return nil }
                return sheet.makeError(
                    lines[1], at: index, "is empty; repeat the order's status, or write paid")
            }
        }
    }

    private var highestPrice: Int64 { event.prices.compactMap(\.amount).max() ?? 0 }

    /// `Price` may be for each of a line's seats or for all, and `Total` for a line or its order.
    private func checkVagueHeader(_ errors: inout [PlanError]) {
        guard !isExport, moneyColumn == .price || moneyColumn == .total else { return }
        let isPrice = moneyColumn == .price
        let unclear =
            isPrice
            ? sales.first { $0.tickets.count > 1 && $0.amount > 0 }
            : salesByOrder.first { $0.count > 1 && $0[0].amount > 0 }?.first
        guard let unclear else { return }
        let options = [isPrice ? OrderColumn.seatPrice : .orderTotal, .amount].map {
            "\(choice(sheet.columns[moneyColumn], $0)) for the \($0.rawValue)"
        }
        errors.append(
            sheet.makeError(
                unclear.line, moneyColumn,
                "has two readings; add \(options.joined(separator: ", or "))"))
    }

    /// Reports totals that would be booked for other seats than they were paid for.
    private func checkTotals(_ errors: inout [PlanError]) {
        let highest = highestPrice
        for (index, sale) in sales.enumerated() where hasTotals && sale.tickets[0].price > highest {
            let above =
                index > 0 && moneyColumn == .orderTotal && numberColumn == nil
                ? sales[index - 1].line : nil
            let cause: String
            if leftOut[orders[sale.order].number] != nil, !isChosen(moneyColumn), !hasDeductions {
                cause =
                    "may include the order's lines that are left out; remove them, "
                    + "and correct the total"
            } else if let above,
                [.orderTotal, .name, .lastName, .email].allSatisfy({
                    above.cells[$0] == sale.line.cells[$0]
                })
            {
                cause =
                    "may be the same order's as in line \(above.number); add a column named Order"
            } else {
                continue
            }
            errors.append(sheet.makeError(sale.line, moneyColumn, cause))
        }
        // In any language, a line of totals has a word where the others have numbers.
        let numbered = orders.filter { $0.number.contains(where: \.isNumber) }
        guard numbered.count > 1, orders.count - numbered.count <= hall.standingPlaces.count else {
            return
        }
        for order in orders
        where order.tickets[0].isAnyPlace && !order.number.contains(where: \.isNumber) {
            let others = numbered.flatMap(\.tickets).filter { $0.seat == order.tickets[0].seat }
            guard others.count == order.tickets.count, others.count > 1,
                others.sum(\.price) == order.amount
            else { continue }
            errors.append(PlanError(line: order.line, "is the total of the other lines; remove it"))
        }
    }

    /// Reports lines whose quantity is more than their order's seats, because the seats that aren't
    /// named would stay on sale.
    private func checkQuantities(_ errors: inout [PlanError]) {
        for sale in sales {
            guard let count = sale.line.cells[.quantity].flatMap({ Int($0.idText) }) else {
                continue
            }
            if count < 1 {
                errors.append(
                    sheet.makeError(
                        sale.line, .quantity, "says that the seat isn't sold; remove the line"))
            } else if count > orders[sale.order].tickets.count
                || count > sale.tickets.count && sale.amount > highestPrice
                    && event.prices.contains(where: { $0.amount == sale.amount / Int64(count) })
            {
                let option =
                    ", or add \(choice(sheet.columns[.quantity], .quantity)) if this seat "
                    + "is the first of them"
                let message =
                    "is more than the order's seats; name each"
                    + (sale.tickets.count == 1 ? option : "")
                errors.append(sheet.makeError(sale.line, .quantity, message))
            }
        }
    }

    /// Reports prices that look like minor units. A price of 4500 without decimals, for seats that
    /// cost 45.00 today, is probably in cents.
    private func checkUnit(_ errors: inout [PlanError]) {
        let highest = highestPrice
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
                "the prices are far above the event's. If they are in minor units, add "
                    + "\(choice(sheet.columns[moneyColumn], .minorPrice)). If they are right, "
                    + "write them with decimals"))
    }
}
