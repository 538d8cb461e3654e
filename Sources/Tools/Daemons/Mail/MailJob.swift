import CommandSupport
import HTTPProtocol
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
    /// The id of the order or the wish that the mail is about. Empty while the job is about a whole
    /// show.
    var subject: String
    var at: WallTime
    /// The amount that is due back, or a show's former start in milliseconds.
    var number: Int64 = 0
    /// The order that has taken seats of the subject, or whose refund the subject pays.
    var otherOrder: String?
    var refund: String?

    /// Whether the job is yet to be copied for each order of its show.
    var isAboutWholeShow: Bool { subject.isEmpty }

    /// Whether the job reports that a refund has been paid, so that nothing is due.
    var isAboutArrival: Bool { refund != nil && number == 0 }

    /// Whether its letter may say that seats were cancelled or exchanged.
    var isAboutLostSeats: Bool {
        [.tickets, .newTickets, .cancellation, .replacement].contains(kind)
    }

    /// Whether the time or the place of its show has changed.
    var isAboutShowChange: Bool { kind == .newDate || kind == .newDetails }

    func concerns(_ other: Refund) -> Bool {
        if let refund { return other.id == refund }
        // The version of commit 6a18edf saved jobs for all refunds, with an amount and without an
        // id.
        return other.at == at && !other.isRenewed && (other.reason == .goodwill || number > 0)
    }

    /// For the log, which gets no address and no secret.
    var name: String { "\(id) (\(kind))" }
}

extension MailJob {
    /// The jobs that a change causes. A job about a whole show has no subject yet, and
    /// `FactsReader` later copies it for each order.
    static func all(for change: ChangePage.Change) -> [MailJob] {
        let (document, order) = (change.document, change.document["order"])
        guard let at = document.time("at"),
            let event = (order ?? document["event"])?["event_id"]?.text
        else { return [] }
        var job = MailJob(
            id: change.id, kind: .tickets, event: event,
            subject: (order?["order_id"] ?? document["wish"]?["wish_id"])?.text ?? "", at: at,
            otherOrder: document["moved_to"]?.text)
        switch ChangeType(rawValue: change.type) {
        case .orderConfirmed where order?.isImportedWithoutMail == true: return []
        case .orderConfirmed: break
        case .ticketsRequested: job.kind = .copy
        case .orderChanged where job.otherOrder != nil,
            .orderCancelled where job.otherOrder != nil:
            job.kind = .replacement
        case .orderChanged where document["tickets_changed"] != nil: job.kind = .newTickets
        case .orderChanged where order?.money("refunded") != 0: job.kind = .refund
        case .orderCancelled where order?.time("confirmed_at") != nil: job.kind = .cancellation
        case .orderReserved: job.kind = .payLater
        case .orderReleased: job.kind = .release
        case .refundDue, .refundSucceeded, .refundFailed: return job.forRefund(in: change)
        case .wishOffered where document["wish"]?["holder"]?["email"] != nil: job.kind = .offer
        case .eventChanged where document["event"]?.eventStatus == .cancelled:
            // The event's id is the job's id, so that there is only one such job. If the daemon is
            // behind, the show's earlier changes have this status too.
            (job.kind, job.id) = (.lostPayLater, event)
        case .eventChanged where document["former_starts_at"] == nil:
            guard document["ends_at_changed"] ?? document["venue_changed"] != nil else { return [] }
            job.kind = .newDetails
        case .eventChanged:
            guard let former = document.time("former_starts_at") else { return [] }
            (job.kind, job.number) = (.newDate, former.rawValue)
        default: return []
        }
        // Skip an order without an address. A refund's job stays, because it may be owed to a
        // former holder who has one.
        if job.kind == .refund { return [job] }
        return order != nil && order?["holder"]?["email"] == nil ? [] : [job]
    }

    /// The jobs for a refund's change: one for the refunded order, and one for the paying order if
    /// an exchange has made that another order.
    private func forRefund(in change: ChangePage.Change) -> [MailJob] {
        let (document, type) = (change.document, ChangeType(rawValue: change.type))
        let isDue = type == .refundDue
        let addresses = ["order", "creditor"].compactMap { document[$0]?["holder"]?["email"] }
        // Skip the result of a refund that was settled at the moment when it became due.
        guard let refund = document["refund"], isDue || refund.time("created_at") != at,
            !addresses.isEmpty || document["order"]?["moved_to"] != nil
        else { return [] }
        let other = document["refunded_order_id"]?.text
        var job = self
        job.refund = refund["refund_id"]?.text
        job.number = type == .refundSucceeded ? 0 : refund.money("amount")
        var toPayer = job.copy(for: subject)
        (toPayer.kind, toPayer.otherOrder) = (.payer, other)
        job.kind = !isDue ? .settlement : Refund(refund).isSurplus ? .refund : .debt
        job.subject = other ?? subject
        return other == nil ? [job] : [job, toPayer]
    }

    /// The statuses of the orders that a job about a whole show may concern. An order can only
    /// move from the first to the second, so reading them in turn misses none.
    var affectedStatuses: [APIOrderStatus] { [.pending, isAboutShowChange ? .confirmed : .failed] }

    /// A copy of this job about a whole show, for one order. Nil if the order has no address, or
    /// isn't concerned.
    func addressed(to order: JSONValue) -> MailJob? {
        guard let id = order["order_id"]?.text, order["holder"]?["email"] != nil else { return nil }
        if kind == .lostPayLater {
            return order.isPayLater || order.isLapsedPayLaterOrder ? copy(for: id) : nil
        }
        guard order.isPayLater || order.time("confirmed_at") != nil else { return nil }
        // Write only to orders from before the show's change. An order's age is that of its first
        // payment, because a pay-later order may have been changed or paid since.
        let bookedAt =
            order.list("payments").first?.time("created_at") ?? order.time("confirmed_at")
        return bookedAt.map { $0 <= at } == true ? copy(for: id) : nil
    }

    /// A further message about the same change.
    private func copy(for id: String) -> MailJob {
        var job = self
        job.subject = id
        job.id = "msg_\(Hex.encode(SHA256.first128(Array("\(self.id) \(id)".utf8))))"
        return job
    }

    /// The name of the job's empty file in the outbox. It encodes the whole job, so a crash can't
    /// leave half of it.
    var fileName: String {
        let hasOptionalFields = otherOrder != nil || refund != nil
        let more = hasOptionalFields ? [otherOrder ?? "", refund ?? ""] : []
        return ([id, kind.rawValue, event, subject, "\(at.rawValue)", "\(number)"] + more)
            .joined(separator: ".")
    }

    init?(fileName: String) {
        let parts = fileName.split(separator: ".", omittingEmptySubsequences: false).map(
            String.init)
        guard [6, 8].contains(parts.count), let kind = Kind(rawValue: parts[1]),
            let at = Int64(parts[4]),
            let number = Int64(parts[5])
        else { return nil }
        self.init(
            id: parts[0], kind: kind, event: parts[2], subject: parts[3], at: WallTime(at),
            number: number)
        let more = parts.dropFirst(6).map { $0.isEmpty ? nil : $0 }
        if !more.isEmpty { (otherOrder, refund) = (more[0], more[1]) }
    }
}
