import CommandSupport
import HTTPProtocol
import Inventory
import SeatingPlans

/// What `holdfast order import` has left to do: the orders of the table that the cluster doesn't
/// have yet, and the errors that prevent booking them. The plan follows from the table and the
/// cluster alone, so a repeated import needs no file of its own.
struct ImportPlan {
    /// The event as the import finds it.
    struct Sale {
        var event: EventState
        var hall: HallSeats
        var orders: [OrderState] = []
        /// The seats that imported orders have lost through cancellations and exchanges, by order.
        var lostSeats: [String: [String]] = [:]
        /// The seats that an interrupted import of 0.7.0 has kept or held, and hasn't booked.
        var keptSeats: Set<String> = []
        /// The seats that are blocked until their order is booked.
        var awaitedSeats: Set<String> = []
    }

    /// The orders that are still to be booked, each with definite seats.
    private(set) var orders: [SoldOrder] = []
    /// The cluster's orders that an earlier run has booked from the table.
    private(set) var imported: [OrderState] = []
    /// The seats that an earlier run has blocked, and that wait for no order any more.
    private(set) var seatsToRelease: Set<String> = []
    /// The seats that an unfinished or mistaken import of another table has blocked.
    private(set) var abandonedSeats: Set<String> = []
    private(set) var errors: [PlanError] = []
    private(set) var notes: [String] = []

    private let sale: Sale
    private let exchanged: Set<String>
    /// The free seats that any earlier run has taken off sale.
    private let keptSeats: Set<String>

    /// - Parameter void: the table's lines that are unpaid or skipped, with their orders' numbers.
    init(_ table: [SoldOrder], void: [SoldOrder], _ sale: Sale) {
        self.sale = sale
        exchanged = sale.orders.exchangedIDs
        keptSeats = sale.awaitedSeats.filter { sale.hall.states[$0] == .blocked }
            .union(sale.keptSeats)
        let earlier = sale.orders.byImportReference
        // The first line of the table that names each seat.
        var lines: [String: Int] = [:]
        for order in table {
            for ticket in order.tickets where !ticket.isAnyPlace {
                if let other = lines[ticket.seat] {
                    report(ticket.line, "\(ticket.seat) is also in line \(other)")
                }
                lines[ticket.seat] = lines[ticket.seat] ?? ticket.line
            }
            if let booked = earlier[order.paymentReference] {
                compare(order, with: booked)
            } else {
                orders.append(order)
            }
        }
        // Warn about orders that an earlier run has imported, and that the table now shows as
        // unpaid.
        let sold = Set(table.map(\.number))
        for order in void where !sold.contains(order.number) {
            guard let booked = earlier[order.paymentReference], booked.status == .confirmed
            else { continue }
            notes.append(
                "line \(order.line): order \(order.number) is already imported, and keeps its "
                    + "seats. If it wasn't paid, or the old system has refunded it, "
                    + correction(of: booked))
        }
        if let begun = sale.orders.first(where: { $0.isMarkedUnimported && !$0.isUnimported }) {
            errors.append(
                PlanError(line: nil, "an order is only partly taken back; " + correction(of: begun))
            )
        }
        checkSeats()
        checkSizes()
        assignStandingPlaces(except: Set(lines.keys))
        planKeptSeats(references: Set(table.map(\.paymentReference)))
    }

    /// - Parameter references: those of the table's orders.
    private mutating func planKeptSeats(references: Set<String>) {
        func seats(of orders: [OrderState]) -> [String] {
            orders.flatMap { $0.listedSeats + (sale.lostSeats[$0.id] ?? []) }
        }
        let takenBack = sale.orders.filter(\.isUnimported)
        let waiting = takenBack.filter { !references.contains($0.payment?.reference ?? "") }
        let left = keptSeats.subtracting(orders.flatMap { $0.tickets.map(\.seat) })
        let corrected = left.intersection(seats(of: takenBack)).subtracting(seats(of: waiting))
        if !corrected.isEmpty {
            let seats = corrected.sorted().joined(separator: ", ")
            notes.append(
                "these seats were taken back, and go on sale: \(seats). Your own blocks and "
                    + "allotments stay")
        }
        // An interrupted `unimport` has blocked the seats of orders that it never took back.
        seatsToRelease = corrected.union(sale.awaitedSeats.intersection(seats(of: imported)))
        abandonedSeats = left.subtracting(corrected).subtracting(seats(of: imported))
    }

    private func correction(of order: OrderState) -> String {
        guard OrderUnimport.canTakeBack(order, isNamed: true, exchanged: exchanged) else {
            return "correct it on the organizer's page, because it has changed since the import"
        }
        return "run `holdfast order unimport \(sale.event.id) \(order.id)`, and repeat this import"
    }

    private mutating func report(_ line: Int, _ message: String) {
        errors.append(PlanError(line: line, message))
    }

    /// Reports how the table differs from an order that is already imported. That order stays as it
    /// is, even if it has been changed or cancelled since.
    private mutating func compare(_ order: SoldOrder, with booked: OrderState) {
        imported.append(booked)
        // Standing places are interchangeable.
        func places(_ seats: [String]) -> [String] {
            seats.map { sale.hall.standingSections[$0] ?? $0 }.sorted()
        }
        let seats = Set(booked.listedSeats + (sale.lostSeats[booked.id] ?? [])).sorted()
        let paid = booked.payment?.amount ?? 0
        guard places(seats) == places(order.tickets.map(\.seat)), paid == order.amount else {
            return report(
                order.line,
                "order \(order.number) is already imported, as \(seats.joined(separator: " ")) for "
                    + "\(booked.money(paid)); make the table say the same. To replace the order, "
                    + correction(of: booked))
        }
        let email = booked.holder.email
        let types = Dictionary(booked.fares.map { ($0.seat, $0.ticketType) }) { first, _ in first }
        let hasOtherType = order.tickets.contains {
            guard let type = $0.type, let bookedType = types[$0.seat] else { return false }
            return bookedType != type
        }
        if hasOtherType || email != order.email || booked.holder.name != order.name {
            notes.append(
                "line \(order.line): order \(order.number) is already imported as \(booked.id), "
                    + "and keeps its name, address and ticket types, which differ from the table's")
        }
    }

    private mutating func checkSeats() {
        var owners: [String: OrderState] = [:]
        for order in sale.orders where order.isImported {
            for seat in order.seats { owners[seat] = order }
        }
        var blockedCount = 0
        for ticket in orders.flatMap(\.tickets)
        where !ticket.isAnyPlace && !keptSeats.contains(ticket.seat) {
            switch sale.hall.states[ticket.seat] {
            case .booked:
                let advice = owners[ticket.seat].map {
                    ". If it was imported by mistake, " + correction(of: $0)
                }
                report(ticket.line, "\(ticket.seat) is already sold" + (advice ?? ""))
            case .held: report(ticket.line, "\(ticket.seat) is reserved, or somebody is buying it")
            case .blocked: blockedCount += 1
            case .available, nil: break
            }
        }
        guard blockedCount > 0 else { return }
        notes.append(
            "\(blockedCount) of the seats are blocked or allotted. If their orders are "
                + "cancelled later, the seats are blocked or allotted again")
    }

    private mutating func checkSizes() {
        for order in orders where order.tickets.count > HoldSeats.seatsMax {
            report(
                order.line,
                "order \(order.number) has \(order.tickets.count) seats, but an order can have "
                    + "\(HoldSeats.seatsMax); split it into several orders")
        }
    }

    /// Picks a place for each ticket that names only a standing section. Places that an interrupted
    /// import has kept are used first.
    private mutating func assignStandingPlaces(except named: Set<String>) {
        var free = sale.hall.standingPlaces.mapValues { places in
            let unnamed = places.filter { !named.contains($0) }
            return
                (unnamed.filter(keptSeats.contains)
                + unnamed.filter { sale.hall.states[$0] == .available })[...]
        }
        for index in orders.indices {
            for (position, ticket) in orders[index].tickets.enumerated() where ticket.isAnyPlace {
                guard let place = free[ticket.seat]?.popFirst() else {
                    report(ticket.line, "\(ticket.seat) has too few free standing places")
                    break
                }
                orders[index].tickets[position].seat = place
            }
        }
    }
}

extension [OrderState] {
    /// The imported orders, by their payments' references. Those that were taken back are left out.
    var byImportReference: [String: OrderState] {
        var orders: [String: OrderState] = [:]
        for order in self where order.isImported && !order.isUnimported {
            orders[order.payment?.reference ?? ""] = order
        }
        return orders
    }

    /// The orders that have lost seats through an exchange or a reissue.
    var exchangedIDs: Set<String> { Set(filter(\.isBooked).compactMap { $0.exchange?.order }) }
}
