import Inventory
import Testing

/// A role that failed to reach its state would prove nothing.
@Test func everyRoleReachesItsState() {
    let repertoire = Repertoire(level: .current, phases: [.onSale])
    let inventory = repertoire.sale.inventory
    let show = repertoire.shows[0]
    let found = Role.allCases.map { role in
        let holds = show.requests.compactMap { request -> HoldView? in
            guard request.role == role, case .hold(let hold) = request.command else { return nil }
            return inventory.hold(hold.hold, at: repertoire.sale.now)
        }
        let statuses = holds.map { hold in
            let order = show.orders.first { $0.order.hold == hold.id }
            let payments = order?.order.payments.map { " \($0.status)" }.joined() ?? ""
            let refunds = order?.refunds.map { " \($0.status)" }.joined() ?? ""
            return "\(hold.status)\(payments)\(refunds)"
        }
        return "\(role): \(statuses.joined(separator: ", "))"
    }
    #expect(
        found.joined(separator: "\n") == """
            expired: expired
            cancelling: paymentPending cancelling
            overdue: paymentPending pending
            unpaid: expired cancelled
            held: held
            grown: held
            priced: held
            kept: held
            released: released
            paying: paymentPending pending
            invoiced: paymentPending pending
            promised: paymentPending pending
            declined: held declined
            failed: expired cancelled
            booked: booked succeeded
            sold: booked succeeded
            free: booked succeeded
            parted: booked succeeded due
            cancelled: released succeeded due
            repaid: released succeeded confirmed
            unrefundable: released succeeded due
            given: booked succeeded
            disputed: booked succeeded
            keptToTheEnd: booked succeeded
            tooLate: expired succeeded due, held
            paidTwice: booked succeeded succeeded due
            moved: booked succeeded, booked succeeded
            movedDown: released succeeded due, booked succeeded
            moving: booked succeeded, held
            movingDown: booked succeeded, held
            movingByCard: booked succeeded, paymentPending pending
            movingByInvoice: booked succeeded, paymentPending pending
            movingLate: booked succeeded, expired cancelled
            movingInVain: released succeeded due, paymentPending pending
            lapsed: expired
            """)
}
