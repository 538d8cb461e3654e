import CommandSupport
import Inventory
import Primitives

/// A mail that is still to be sent, such as "the tickets of this order". `MailDaemon` derives jobs
/// from the cluster's feed of changes, and keeps them in the outbox. A job has only ids and
/// numbers. The address and the tickets are read when the mail is sent, so an erased address gets
/// nothing.
struct MailJob: Hashable {
    enum Kind: String {
        /// A buyer on the waiting list is offered seats, or an order was confirmed.
        case offer, tickets
        /// Somebody has asked for the tickets again.
        case copy
        /// The order has lost some seats, or has a new address.
        case newTickets
        /// Money is given back without any seat.
        case refund
        /// The order was cancelled, its seats were exchanged, or its show has a new start.
        case cancellation, replacement, newDate
        /// The show has another end, or its venue has another name, time zone or address.
        case newDetails
        /// An unpaid pay-later order was made or changed, or has ended.
        case payLater = "reservation"
        case release
        /// The show of an unpaid pay-later order is cancelled.
        case lostPayLater = "lostReservation"
        /// A refund has become due, and the letter about its cause may not reach its creditor.
        case debt
        /// A refund has arrived or failed.
        case settlement
        /// The order's payment makes a refund for another order.
        case payer

        /// The most urgent first. Tickets don't wait behind messages that go to a whole hall.
        var rank: Int {
            switch self {
            case .offer: 0
            case .tickets, .copy, .newTickets, .refund, .replacement, .payLater: 1
            case .cancellation, .release, .lostPayLater: 2
            case .newDate, .newDetails: 3
            case .debt, .settlement, .payer: 4
            }
        }
    }

    /// The same whenever the change is read.
    var id: String
    var kind: Kind
    var event: String
    /// The id of the order or the wish that the mail is about. Nil while the job is about a whole
    /// show.
    var subject: String?
    var at: WallTime
    /// The field of `fileName` that `formerStart` and `amountDue` share.
    private var number: Int64 = 0
    /// The order that has taken seats of the subject, or whose refund the subject pays.
    var otherOrder: String?
    /// The id of the refund that the mail is about.
    var refund: String?

    /// For `newDate`, the show's start before the move.
    private(set) var formerStart: WallTime {
        get { WallTime(number) }
        set { number = newValue.rawValue }
    }

    /// For a job about a refund, the amount that is still due.
    private(set) var amountDue: Int64 {
        get { number }
        set { number = newValue }
    }

    /// Whether the job is yet to be copied for each order of its show.
    var isAboutWholeShow: Bool { subject == nil }

    /// Whether the job reports that a refund has been paid, so that nothing is due.
    var isAboutArrival: Bool { refund != nil && amountDue == 0 }

    /// Whether its letter may say that seats were cancelled or exchanged.
    var isAboutLostSeats: Bool {
        [.tickets, .newTickets, .cancellation, .replacement].contains(kind)
    }

    /// Whether the time or the place of its show has changed.
    var isAboutShowChange: Bool { kind == .newDate || kind == .newDetails }

    /// Whether the job is about this refund.
    func concerns(_ other: Refund) -> Bool {
        if let refund { return other.id == refund }
        // Version 0.2.0 saved jobs for all refunds with an amount and without an id, and an outbox
        // may still have them.
        return other.at == at && !other.isRenewed && (other.reason == .goodwill || amountDue > 0)
    }

    /// For the log, which gets no address and no secret.
    var name: String { "\(id) (\(kind))" }
}

extension MailJob {
    /// The jobs that a change causes. A job about a whole show has no subject yet, and
    /// `FactsReader` later copies it for each order.
    static func all(for feedChange: ChangePage.Change) -> [MailJob] {
        guard let change = APIChange(feedChange.document) else { return [] }
        let order = change.order
        var job = MailJob(
            id: feedChange.id, kind: .tickets, event: change.event, subject: change.subject,
            at: change.at, otherOrder: change.movedTo)
        switch change.type {
        case .orderConfirmed where order?.isImportedWithoutMail == true: return []
        case .orderConfirmed: break
        case .ticketsRequested: job.kind = .copy
        case .orderChanged where change.movedTo != nil,
            .orderCancelled where change.movedTo != nil:
            job.kind = .replacement
        case .orderChanged where change.hasNewTickets: job.kind = .newTickets
        case .orderChanged where order?.refunded != 0: job.kind = .refund
        case .orderCancelled where order?.confirmedAt != nil: job.kind = .cancellation
        case .orderReserved: job.kind = .payLater
        case .orderReleased: job.kind = .release
        case .refundDue, .refundSucceeded, .refundFailed: return job.forRefund(in: change)
        case .wishOffered where change.wisher?.hasEmail == true: job.kind = .offer
        case .eventChanged where change.eventStatus == .cancelled:
            // The event's id is the job's id, so that there is only one such job. If the daemon is
            // behind, the show's earlier changes have this status too.
            job.kind = .lostPayLater
            job.id = change.event
        case .eventChanged where !change.hasNewStart:
            guard change.hasNewEndOrVenue else { return [] }
            job.kind = .newDetails
        case .eventChanged:
            guard let former = change.formerStart else { return [] }
            job.kind = .newDate
            job.formerStart = former
        default: return []
        }
        // Skip an order without an address. A refund's job stays, because it may be owed to a
        // former holder who has one.
        if job.kind == .refund { return [job] }
        return order?.holder.hasEmail == false ? [] : [job]
    }

    /// The jobs for a refund's change: one for the refunded order, and one for the paying order if
    /// an exchange has made that another order.
    private func forRefund(in change: APIChange) -> [MailJob] {
        let isDue = change.type == .refundDue
        let mayHaveReader =
            change.order?.holder.hasEmail == true || change.creditor?.hasEmail == true
            || change.order?.hasMoved == true
        // Skip the result of a refund that was settled at the moment when it became due.
        guard let refund = change.refund, isDue || refund.createdAt != at, mayHaveReader
        else { return [] }
        var job = self
        job.refund = refund.id
        job.amountDue = change.type == .refundSucceeded ? 0 : refund.amount
        let kindIfDue: Kind = refund.isSurplus ? .refund : .debt
        job.kind = isDue ? kindIfDue : .settlement
        guard let refundedOrder = change.refundedOrder else { return [job] }
        var toPayer = job.copy(for: subject)
        toPayer.kind = .payer
        toPayer.otherOrder = refundedOrder
        job.subject = refundedOrder
        return [job, toPayer]
    }

    /// The statuses of the orders that a job about a whole show may concern. An order can only
    /// move from the first to the second, so reading them in turn misses none.
    var affectedStatuses: [APIOrderStatus] { [.pending, isAboutShowChange ? .confirmed : .failed] }

    /// A copy of this job about a whole show, for one order. Nil if the order has no address, or
    /// isn't concerned.
    func addressed(to order: APIOrder) -> MailJob? {
        guard let id = order.id, order.holder.hasEmail else { return nil }
        if kind == .lostPayLater {
            return order.isPayLater || order.isLapsedPayLater ? copy(for: id) : nil
        }
        guard order.isPayLater || order.confirmedAt != nil else { return nil }
        // Write only to orders from before the show's change. An order's age is that of its first
        // payment, because a pay-later order may have been changed or paid since.
        guard let bookedAt = order.payments.first?.createdAt ?? order.confirmedAt else {
            return nil
        }
        return bookedAt <= at ? copy(for: id) : nil
    }

    /// A further job about the same change, with an id of its own.
    private func copy(for order: String?) -> MailJob {
        var job = self
        job.subject = order
        job.id = "msg_\(Hex.encode(SHA256.first128(Array("\(id) \(order ?? "")".utf8))))"
        return job
    }

    /// The name of the job's empty file in the outbox. It encodes the whole job, so a crash can't
    /// leave half of it. A field that is nil is written as an empty text.
    var fileName: String {
        let hasOptionalFields = otherOrder != nil || refund != nil
        let more = hasOptionalFields ? [otherOrder, refund] : []
        let fields: [String?] = [id, kind.rawValue, event, subject, "\(at.rawValue)", "\(number)"]
        return (fields + more).map { $0 ?? "" }.joined(separator: ".")
    }

    init?(fileName: String) {
        let parts = fileName.split(separator: ".", omittingEmptySubsequences: false).map(
            String.init)
        guard [6, 8].contains(parts.count), let kind = Kind(rawValue: parts[1]),
            let at = Int64(parts[4]),
            let number = Int64(parts[5])
        else { return nil }
        let optionals = parts.map { $0.isEmpty ? nil : $0 }
        self.init(
            id: parts[0], kind: kind, event: parts[2], subject: optionals[3], at: WallTime(at),
            number: number)
        if parts.count == 8 {
            otherOrder = optionals[6]
            refund = optionals[7]
        }
    }
}
