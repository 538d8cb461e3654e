import Foundation
import Primitives

extension HoldfastClient {
    /// Takes the money for a hold with your own provider. It needs a seller's key.
    ///
    /// After an error or a crash, call it again. Any number of processes may do so at once.
    /// - Parameter recheck: compares the sale with the cluster again, after a restore.
    /// - Returns: a sale that is `sold` or `undone`. Money that has bought nothing has gone back.
    public func takePayment(_ purchase: Purchase, till: some Till, recheck: Bool = false)
        async throws -> Sale
    {
        var charge: String?
        while true {
            let record = try await till.load(purchase.key)
            guard let sale = record == nil ? Sale(purchase: purchase) : try record?.sale,
                !purchase.key.isEmpty, sale.purchase.user == purchase.user,
                sale.purchase.hold == purchase.hold
            else { throw TillError.invalidKey }
            var cashier = Cashier(
                client: self, till: till, sale: sale, revision: record?.revision ?? 0,
                mayHaveCharged: sale.step == .charging)
            do {
                if let charge, sale.charge == nil, [.undoing, .undone].contains(sale.step) {
                    try await cashier.returnLateCharge(charge)
                } else if record?.isDone != true {
                    try await cashier.finish()
                }
                // A sale that wasn't done may still have reached its last step before the restore.
                if recheck, try await cashier.reopen() { try await cashier.finish() }
                return cashier.sale
            } catch is OutdatedError {
                charge = charge ?? cashier.sale.charge
                let reason = "another process has saved the sale"
                log(
                    Retry(
                        message: "Holdfast: takePayment: \(reason). Retrying now", isRoutine: true))
            }
        }
    }

    /// Gives back money that has arrived after its sale ended.
    func returnLateCharge(_ record: TillRecord, till: some Till) async throws {
        guard let search: ChargeSearch = try? record.value(ofKind: "payment") else { return }
        guard let saved = try await till.load(search.sale), let sale = try saved.sale,
            sale.charge == nil, Date.now.timeIntervalSince1970 <= search.until
        else {
            _ = try await till.save(
                search, as: "payment", key: record.key, after: record.revision, isDone: true)
            return
        }
        guard saved.isDone, let charge = try await till.findCharge(sale) else { return }
        var cashier = Cashier(
            client: self, till: till, sale: sale, revision: saved.revision, mayHaveCharged: true)
        do { try await cashier.returnLateCharge(charge) } catch is OutdatedError {}
    }
}

/// The search for the charge of a sale that has ended.
private struct ChargeSearch: Codable {
    let sale: String
    /// In seconds since 1970. A debit can take two weeks.
    var until = Date.now.timeIntervalSince1970.rounded() + 14 * 24 * 3_600
}

/// Another process has saved the sale, so this one must load it again.
private struct OutdatedError: Error {}

/// The sale can't succeed any more.
private struct Failure: Error {
    let code: String
}

/// The error's code, if it means that the sale can't succeed. Nil for errors after which the step
/// should be repeated, such as a timeout, a refused API key or a wrong address.
private func finalCode(of error: any Error) -> String? {
    guard let problem = error as? Problem else { return (error as? Failure)?.code }
    if problem.code == "idempotency_in_progress" { return "payment_pending" }
    let isFinal = !problem.code.isEmpty && [402, 404, 409, 410, 422].contains(problem.status)
    return isFinal ? problem.code : nil
}

/// Nil if the call is refused for good.
private func unlessRefused<Value>(_ call: () async throws -> Value) async throws -> Value? {
    do { return try await call() } catch  where finalCode(of: error) != nil { return nil }
}

/// Runs one sale through its steps, with the shop's `Till`, which is its database and its payment
/// provider. Each step is saved before it begins, can be repeated after a crash, and returns the
/// next step.
///
/// For a hold of 45 EUR, the cashier checks the hold, locks its seats with a commit, charges 45 EUR
/// through the till, and reports the charge, which confirms the order. If the event is cancelled
/// after the charge, the sale goes to `undoing`, and the 45 EUR become a refund.
///
/// A *restore* resets the cluster to a backup, which loses the latest orders. An operator's
/// *repair* then books them again, with new ids but the same payment references. The manual's
/// `Reference/MoneySteps.md` has all steps.
private struct Cashier {
    let client: HoldfastClient
    let till: any Till
    var sale: Sale
    var revision: Int
    /// Whether the sale was loaded at the step `charging`, so an earlier run may have charged.
    let mayHaveCharged: Bool

    mutating func finish() async throws {
        try await run()
        if let charge = sale.charge, let event = sale.eventID {
            if sale.isUnbooked { try await giveBack(charge) }
            // Saves the payment under the charge's id and under the cluster's payment id.
            // `payRefunds` only pays refunds of payments that it finds under one of them.
            let payment = OwnPayment(
                charge: charge, eventID: sale.eventID ?? event, orderID: sale.orderID ?? "",
                chargeAmount: sale.amount, reference: sale.staffReport?.reference)
            let id = sale.isChargeLate == true ? nil : sale.paymentID
            for name in [charge, id ?? charge] {
                _ = try await till.save(
                    payment, as: "payment", key: "payment:\(name)", after: 0, isDone: true)
            }
        }
        try await save(isDone: true)
    }

    /// Finishes a sale that another process has ended while this one was charging.
    mutating func returnLateCharge(_ charge: String) async throws {
        sale.charge = charge
        sale.isChargeLate = true
        sale.step = .undoing
        try await save()
        try await finish()
    }

    /// Goes back to the step that a restore may have lost. Returns false if there is none.
    mutating func reopen() async throws -> Bool {
        // If the cluster has purged an old event, its orders are gone too, but weren't lost.
        guard let event = sale.eventID,
            try await unlessRefused({ [client] in try await client.event(event) }) != nil
        else { return false }
        if sale.step == .undone {
            sale.step = .undoing
        } else if sale.charge != nil, try await findBooking() == nil {
            sale.step = .booking
        }
        try await save()
        return true
    }

    private mutating func run() async throws {
        while true {
            do {
                switch sale.step {
                case .holding: sale.step = try await checkHold()
                case .locking: sale.step = try await lock()
                case .charging: sale.step = try await charge()
                case .booking: sale.step = try await book()
                case .undoing: sale.step = try await undo()
                case .sold, .undone: return
                }
            } catch {
                // Undoes the sale after a final refusal. While charging, only a `Failure` is final,
                // because any other error leaves open whether money was taken.
                guard sale.step != .undoing, sale.step != .charging || error is Failure,
                    let code = finalCode(of: error)
                else { throw error }
                sale.step = .undoing
                sale.failure = code
            }
            try await save()
        }
    }

    private mutating func save(isDone: Bool = false) async throws {
        let key = sale.purchase.key
        guard try await till.save(sale, as: "sale", key: key, after: revision, isDone: isDone)
        else { throw OutdatedError() }
        revision += 1
    }

    private mutating func checkHold() async throws -> Sale.Step {
        if let seconds = sale.purchase.lockSeconds, !(1...Purchase.lockSecondsMax ~= seconds) {
            throw Failure(code: "invalid_field")
        }
        let hold = try await client.readHold(sale.purchase.hold)
        guard hold.userID == sale.purchase.user else { throw Failure(code: "other_user") }
        if hold.status == "payment_pending" { throw Failure(code: "payment_pending") }
        if hold.status == "booked" { throw Failure(code: "hold_committed") }
        sale.eventID = hold.eventID
        sale.amount = hold.amount
        sale.currency = hold.currency
        return .locking
    }

    private mutating func lock() async throws -> Sale.Step {
        let expected = sale.purchase.expectedAmount ?? sale.amount
        let order = try await commit(expecting: expected)
        try requireSeats(order)
        // A cluster that is being upgraded may ignore `expectedAmount`, so it is checked here, too.
        if order.status == "pending", order.amount != expected {
            throw Failure(code: "amount_changed")
        }
        try await requireEventNotCancelled()
        return sale.amount > 0 ? .charging : .booking
    }

    private mutating func commit(expecting amount: Int64?) async throws -> Order {
        let purchase = sale.purchase
        // Sends a hash as the idempotency key, because the purchase's own key must stay secret.
        let key = String(SHA256.first128(Array(purchase.key.utf8)), radix: 16)
        let fields = PaymentFields(
            paying: .init(seconds: purchase.lockSeconds), expectedAmount: amount,
            reference: purchase.reference)
        let order = try await client.pay(for: purchase.hold, fields: fields, key: key)
        if order.status != "pending" {
            // The hold is booked, but perhaps by somebody else, because a commit returns a booked
            // hold's order for any idempotency key. A commit with `paid` is refused unless this key
            // booked the hold, so this call throws in that case.
            let paid = PaymentFields(
                paid: .init(method: "none", reference: key, amount: 0, currency: order.currency))
            _ = try await client.pay(for: purchase.hold, fields: paid, key: key)
        }
        sale.orderID = order.id
        sale.paymentID = order.payment?.id
        // The order of a booked exchange shows the new seats' whole price, and not the difference.
        let isBookedExchange = order.exchange != nil && order.status != "pending"
        sale.amount = isBookedExchange ? max(0, amount ?? sale.amount) : order.amount
        return order
    }

    private mutating func charge() async throws -> Sale.Step {
        if mayHaveCharged {
            // The cluster refuses this read during a repair, which keeps the sale from charging
            // then.
            let order: Order? = try await client.findOrder(sale.orderID)
            sale.charge = try await till.findCharge(sale)
            do {
                if sale.charge == nil { try await requireLock(order) }
            } catch let failure as Failure where sale.purchase.lockSeconds == nil {
                // A till for 0.5.0 finds no charge while one is pending, so money may still come.
                let search = ChargeSearch(sale: sale.purchase.key)
                _ = try await till.save(
                    search, as: "payment", key: "late:\(search.sale)", after: 0, isDone: false)
                throw failure
            }
        }
        do {
            if sale.charge == nil { sale.charge = try await till.charge(sale) }
        } catch is Declined {
            throw Failure(code: "declined")
        }
        guard let bytes = sale.charge?.utf8, 1...128 ~= bytes.count,
            bytes.allSatisfy({ 32...126 ~= $0 })
        else { throw TillError.invalidCharge }
        return .booking
    }

    private mutating func book() async throws -> Sale.Step {
        var order: Order
        do {
            order =
                if let payment = sale.paymentID {
                    try await client.reportPayment(payment, succeeded: true, reference: sale.charge)
                } else {
                    try await client.order(sale.orderID ?? "")
                }
        } catch  where finalCode(of: error) != nil {
            guard let found = try await findBooking() else { throw error }
            order = found
        }
        // Staff may have reported this charge first, under a reference of their own. A repair would
        // use that reference, so the sale remembers it.
        if sale.staffReport == nil, let payment = bookedPayment(in: order),
            payment.reference != sale.charge, !isPaidByStaff(order)
        {
            sale.staffReport = StaffReport(
                reference: payment.reference ?? order.id, seats: order.seats)
        }
        try await requireEventNotCancelled()
        try requireSeats(order)
        return .sold
    }

    private mutating func undo() async throws -> Sale.Step {
        let client = client
        if sale.orderID == nil {
            // A sale that was interrupted while locking may have locked the seats without learning
            // its order's id. Repeating the commit finds that order.
            guard sale.eventID != nil,
                !["payment_pending", "hold_committed"].contains(sale.failure),
                let hold = try await unlessRefused({ [id = sale.purchase.hold] in
                    try await client.readHold(id)
                }), ["payment_pending", "booked"].contains(hold.status),
                try await unlessRefused({ try await commit(expecting: nil) }) != nil
            else { return .undone }
        }
        var order: Order? = try await client.findOrder(sale.orderID)
        if let known = order, let payment = sale.paymentID, bookedPayment(in: known) == nil {
            do {
                _ = try await client.reportPayment(payment, succeeded: false)
                order = nil
            } catch  where finalCode(of: error) != nil {
                // The refusal `hold_committed` means that this payment has succeeded.
                let isBooked = finalCode(of: error) == "hold_committed"
                order = isBooked ? try await client.findOrder(sale.orderID) : nil
            }
        }
        guard let order, !isPaidByStaff(order) else {
            sale.isUnbooked = sale.charge != nil
            return .undone
        }
        do {
            if order.status == "confirmed", !isPaidOtherwise(order) {
                _ = try await client.cancel(order.id)
            }
        } catch let problem as Problem where problem.code == "order_replaced" {
            // Staff have given the buyer other tickets.
        }
        sale.isUnbooked = false
        return .undone
    }

    /// Refunds a charge that the cluster has refused to book. The cluster doesn't know that money,
    /// so `payRefunds` would never return it.
    private mutating func giveBack(_ charge: String) async throws {
        let key = "back-\(sale.purchase.key)"
        let made = try await till.findRefunds(of: charge)
        guard made[key] == nil else { return }
        if try await findBooking() != nil {
            // A repair has booked it meanwhile.
            sale.step = .booking
            sale.failure = nil
            sale.isUnbooked = false
            try await save()
            try await run()
        }
        // If a restore has lost the order, a part of its money may have gone back before.
        let amount = remainder(of: sale.amount, after: made)
        guard sale.isUnbooked, amount > 0 else { return }
        try await till.refund(amount, sale.currency, of: charge, key: key)
    }

    /// The order that has the charge. If a repair has booked it, the sale gets its ids.
    private mutating func findBooking() async throws -> Order? {
        guard let charge = sale.charge, let event = sale.eventID else { return nil }
        if let own: Order = try await client.findOrder(sale.orderID), bookedPayment(in: own) != nil
        {
            return isPaidByStaff(own) ? nil : own
        }
        let references: [String?] = [charge, sale.orderID, sale.staffReport?.reference]
        let user: String? = sale.purchase.user
        let found = try await client.orders(paidBy: references, at: event, where: isOwn)
        guard let (order, payment) = found.first(where: { $0.0.userID == user }) ?? found.first
        else { return nil }
        sale.eventID = order.eventID
        sale.orderID = order.id
        sale.paymentID = payment.id
        return order
    }

    /// Whether a payment that was found by its reference is this sale's. Staff may use one
    /// reference for many sales, so the amount and the seats must agree too.
    private func isOwn(_ payment: Order.Payment, in order: Order) -> Bool {
        if payment.reference == sale.charge { return true }
        guard payment.method != "cash", payment.amount == sale.amount else { return false }
        guard let report = sale.staffReport, payment.reference == report.reference else {
            return true
        }
        // An order whose seats were all exchanged has none.
        if order.seats.isEmpty { return order.userID == sale.purchase.user }
        return !Set(order.seats).isDisjoint(with: report.seats)
    }

    private func bookedPayment(in order: Order) -> Order.Payment? {
        ((order.payments ?? []) + [order.payment].compactMap { $0 })
            .first { $0.id == sale.paymentID && $0.status == "succeeded" }
    }

    /// Whether staff have confirmed the sale's payment with other money than its charge. That is so
    /// if they took cash, or if the sale hadn't charged by then.
    private func isPaidByStaff(_ order: Order) -> Bool {
        guard let payment = bookedPayment(in: order) else { return false }
        if sale.isChargeLate == true { return payment.reference != sale.charge }
        return payment.method == "cash" || sale.charge == nil && sale.amount > 0
    }

    /// Whether another payment than the sale's has bought the order's seats.
    private func isPaidOtherwise(_ order: Order) -> Bool {
        guard order.status == "confirmed", let payment = order.payment else { return false }
        return payment.id != sale.paymentID
    }

    /// Throws unless the order still waits for the sale's payment.
    private func requireLock(_ order: Order?) async throws {
        guard let order else { throw Failure(code: "not_found") }
        try await requireEventNotCancelled()
        try requireSeats(order)
        let pending = order.payments?.first { $0.status == "pending" }
        guard pending?.id == sale.paymentID else {
            throw Failure(code: pending == nil ? "hold_committed" : "payment_pending")
        }
    }

    private func requireSeats(_ order: Order) throws {
        if isPaidByStaff(order) || isPaidOtherwise(order) { throw Failure(code: "hold_committed") }
        if ["failed", "cancelled"].contains(order.status), order.reason != "exchanged" {
            throw Failure(code: "order_\(order.status)")
        }
    }

    /// Throws if the event is cancelled. The other calls don't show that, because a payment that
    /// has begun can still confirm its order, which the cluster then cancels.
    private func requireEventNotCancelled() async throws {
        let path = ["events", sale.eventID ?? ""]
        let event: Event = try await client.document(
            Call("GET", path, query: ["consistency": "linearizable"]))
        if event.status == "cancelled" { throw Failure(code: "event_cancelled") }
    }
}
