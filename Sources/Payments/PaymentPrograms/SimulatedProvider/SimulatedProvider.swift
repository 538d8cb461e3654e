import HTTPProtocol
import PaymentProtocol
import Primitives

/// The simulated payment provider, which moves no money. It keeps a durable record of all payments,
/// its *book*, so that charges can be counted from outside after any crash. A payment's outcome
/// depends on its token (`PaymentToken`), and its *reference* is the provider's id for it. Every
/// operation is idempotent, because payments and refunds are found by the ids that Holdfast gives
/// them.
///
/// For example, a payment with `tok_declined` is declined when it is confirmed. One with
/// `tok_slow_3000` is *late*: it is `processing` for three seconds, and then succeeds.
struct SimulatedProvider<Store: Disk> {
    /// A payment or a refund that completes after a delay.
    private struct DelayedCompletion: Comparable {
        enum Subject: Equatable {
            case payment
            case refund
        }

        var dueAt: MonotonicTime
        /// The payment's reference, or our id of the refund.
        var id: String
        var subject: Subject

        static func < (a: DelayedCompletion, b: DelayedCompletion) -> Bool {
            (a.dueAt, a.id) < (b.dueAt, b.id)
        }
    }

    private(set) var book = ProviderBook()
    private var bookFile: BookFile<Store, ProviderBook.Record>
    private var late = BinaryHeap<DelayedCompletion>()
    private var events: [PaymentEvent] = []

    /// Reads the book, and resumes late payments.
    init(
        disk: consuming Store, directory: String, at now: Instant
    ) throws(ProviderError) {
        var book = ProviderBook()
        bookFile = try BookFile(disk: disk, directory: directory) { book.apply($0) }
        self.book = book
        for payment in book.payments where payment.visible.status == .processing {
            resume(payment, at: now)
        }
        for refund in book.refunds.values.sorted(by: { $0.id < $1.id }) {
            schedule(refund, at: now)
        }
    }

    /// The size of the torn record that was dropped at startup.
    var tornBytes: Int { bookFile.tornBytes }

    /// When the next late payment or refund ends.
    var nextDue: MonotonicTime? { late.min?.dueAt }

    /// Makes all changes since the last call durable. No answer may be sent before that. After an
    /// error, the process must end.
    /// - Returns: the events to send besides the answers, in order. A payment that ends within a
    ///   call has none, because the answer reports it.
    mutating func commit() throws(ProviderError) -> [PaymentEvent] {
        try bookFile.commit()
        defer { events.removeAll(keepingCapacity: true) }
        return events
    }

    /// Creates a payment, or returns the existing one with the same id.
    /// - Parameter new: the payment to create, unless one with its id exists.
    mutating func create(
        _ new: ProviderPayment, token: String, at now: Instant
    ) throws(ProviderProblem) -> ProviderPayment {
        if let known = book.payment(id: new.id)?.visible {
            guard known.amount == new.amount, known.currency == new.currency else {
                throw ProviderProblem(
                    .unprocessableContent,
                    "this payment id was used for \(known.amount) \(known.currency)")
            }
            return known
        }
        persistRecord(
            .created(ProviderBook.Payment(visible: new, token: token, createdAt: now.wall)))
        return new
    }

    /// Tries to take the money, with the outcome that the payment's token selects.
    /// - Parameter page: the public URL where buyers act. The payment's reference is appended.
    mutating func confirm(
        _ reference: String, page: String = "", at now: Instant
    ) throws(ProviderProblem) -> ProviderAnswer {
        let payment = try payment(reference)
        switch payment.visible.status {
        case .succeeded, .declined, .cancelled: return .payment(payment.visible)
        case .requiresAction: return .payment(try paymentWithAction(reference, page))
        case .processing: return .onceSettled(reference: reference)
        case .requiresConfirmation: break
        }
        switch PaymentToken(payment.token) {
        case .wantsAction where !payment.hasActed:
            persistRecord(.statusChanged(reference: reference, .requiresAction, dueAt: nil))
            return .payment(try paymentWithAction(reference, page))
        case .wantsAction(let succeeds):
            return .payment(settle(reference, succeeds ? .succeeded : .declined))
        case .succeeds, .refundsLate, .refundFailsLater:
            return .payment(settle(reference, .succeeded))
        case .declines:
            return .payment(settle(reference, .declined))
        case .succeedsLate(let span):
            persistRecord(.statusChanged(reference: reference, .processing, dueAt: now.wall + span))
            late.insert(
                DelayedCompletion(dueAt: now.monotonic + span, id: reference, subject: .payment))
            return .onceSettled(reference: reference)
        case .succeedsSilently:
            persistRecord(.statusChanged(reference: reference, .succeeded, dueAt: nil))
            return .never
        }
    }

    /// Records the buyer's decision at their bank. An approved payment can be confirmed again.
    mutating func act(
        _ reference: String, approves: Bool = true
    ) throws(ProviderProblem) -> ProviderAnswer {
        if try payment(reference).visible.status == .requiresAction {
            persistRecord(
                .statusChanged(
                    reference: reference, approves ? .requiresConfirmation : .declined, dueAt: nil))
            events.append(.payment(try payment(reference).visible))
        }
        return .payment(try payment(reference).visible)
    }

    /// Cancels the payment unless it has ended. Exactly one of success and cancellation wins,
    /// because a final status never changes.
    mutating func cancel(_ reference: String) throws(ProviderProblem) -> ProviderAnswer {
        let payment = try payment(reference).visible
        guard !payment.status.isFinal else { return .payment(payment) }
        let cancelled = settle(reference, .cancelled)
        // The event also answers the confirms that wait for a late payment.
        if payment.status == .processing { events.append(.payment(cancelled)) }
        return .payment(cancelled)
    }

    /// Makes the refund, or the part of it that is still missing, or returns the existing one.
    /// - Parameter reference: the provider's id for the refund, if it is new.
    mutating func refund(
        _ terms: RefundTerms, as reference: String, at now: Instant
    ) throws(ProviderProblem) -> ProviderAnswer {
        // Refuse an id that was used for another payment or amount. Another amount is allowed if
        // `settled` is set. Only a cluster that was restored from a backup sets it, and that
        // cluster may have forgotten the id's first use.
        if let known = book.refund(id: terms.id),
            known.paymentReference != terms.paymentReference
                || known.amount != terms.amount && terms.settled == nil
        {
            throw ProviderProblem(
                .unprocessableContent,
                "this refund id was used for \(known.amount) of \(known.paymentReference)")
        }
        // `step` compares the request with the payment's earlier refunds, and says how much is
        // still missing. `part` is above 0 if the book already has a refund with this id.
        switch terms.step(after: book.refunds(of: terms.paymentReference).map(\.visible)) {
        case .answer(let refund): return .refund(refund)
        case .review: throw ProviderProblem(.unprocessableContent, RefundStep.reviewReason)
        case .make(let amount, let part):
            var made = try make(
                ProviderRefund(
                    id: part == 0 ? terms.id : "\(terms.id)\(ProviderRefund.partMark)\(part)",
                    reference: reference, paymentReference: terms.paymentReference, amount: amount),
                at: now)
            // Even if only a part was missing, report the id and amount that the node asked for.
            made.id = terms.id
            made.amount = terms.amount
            return .refund(made)
        }
    }

    private mutating func make(
        _ new: ProviderRefund, at now: Instant
    ) throws(ProviderProblem) -> ProviderRefund {
        guard book.refund(id: new.id) == nil else {
            throw ProviderProblem(.unprocessableContent, "this refund id was used")
        }
        let token = PaymentToken(try payment(new.paymentReference).token)
        let payment = try payment(new.paymentReference).visible
        guard payment.status == .succeeded else {
            throw ProviderProblem(.unprocessableContent, "this payment captured no money")
        }
        guard new.amount <= payment.amount - payment.amountRefunded else {
            throw ProviderProblem(
                .unprocessableContent,
                "this payment already refunded \(payment.amountRefunded) of \(payment.amount)")
        }
        var new = new
        if case .refundsLate = token { new.status = .pending }
        persistRecord(.refunded(new))
        if new.status == .succeeded { queueEvent(new) }
        schedule(new, at: now)
        return new
    }

    private mutating func queueEvent(_ refund: ProviderRefund) {
        guard let payment = book.payment(reference: refund.paymentReference)?.visible else {
            return
        }
        events.append(.refund(refund.visible, of: payment.id, currency: payment.currency))
    }

    /// Schedules a refund's completion, if its payment's token asks for a delay.
    private mutating func schedule(_ refund: ProviderRefund, at now: Instant) {
        let span: Milliseconds
        switch (book.payment(reference: refund.paymentReference).map { PaymentToken($0.token) }) {
        case .refundsLate(let delay)? where refund.status == .pending: span = delay
        case .refundFailsLater? where refund.status == .succeeded: span = .seconds(1)
        default: return
        }
        late.insert(DelayedCompletion(dueAt: now.monotonic + span, id: refund.id, subject: .refund))
    }

    func find(id: String, page: String = "") throws(ProviderProblem) -> ProviderAnswer {
        guard let payment = book.payment(id: id) else { throw .noSuchPayment }
        return .payment(try paymentWithAction(payment.visible.reference, page))
    }

    /// Completes the late payments and refunds that are due. A payment succeeds, unless it was
    /// cancelled.
    mutating func settleDue(at now: Instant) {
        while let next = late.min, next.dueAt <= now.monotonic {
            _ = late.removeMin()
            switch next.subject {
            case .payment:
                if book.payment(reference: next.id)?.visible.status == .processing {
                    events.append(.payment(settle(next.id, .succeeded)))
                }
            case .refund: settleRefund(next.id)
            }
        }
    }

    /// Ends a refund's delay. A pending refund succeeds. A refund that has already succeeded is
    /// only scheduled for `tok_refund_fails`, so it fails.
    private mutating func settleRefund(_ id: String) {
        guard let refund = book.refund(id: id) else { return }
        persistRecord(
            .refundStatusChanged(id: id, refund.status == .pending ? .succeeded : .failed))
        if let refund = book.refund(id: id) { queueEvent(refund) }
    }

    /// Resumes a late payment from an earlier run. The wall clock may have jumped since, so the
    /// wait is capped at the token's delay.
    private mutating func resume(_ payment: ProviderBook.Payment, at now: Instant) {
        guard case .succeedsLate(let span) = PaymentToken(payment.token), let due = payment.dueAt
        else { invariantFailure("INV-61: \(payment) is not late") }
        let left = min(max(.zero, due - now.wall), span)
        late.insert(
            DelayedCompletion(
                dueAt: now.monotonic + left, id: payment.visible.reference, subject: .payment))
    }

    /// The payment, with any action that its buyer must take.
    private func paymentWithAction(
        _ reference: String, _ page: String
    ) throws(ProviderProblem) -> ProviderPayment {
        var payment = try payment(reference).visible
        if payment.status == .requiresAction {
            payment.action = .object([
                JSONValue.Member("type", .string("redirect")),
                JSONValue.Member("url", .string(page + reference)),
            ])
        }
        return payment
    }

    private func payment(
        _ reference: String
    ) throws(ProviderProblem) -> ProviderBook.Payment {
        guard let payment = book.payment(reference: reference) else { throw .noSuchPayment }
        return payment
    }

    private mutating func settle(
        _ reference: String, _ status: ProviderPayment.Status
    ) -> ProviderPayment {
        persistRecord(.statusChanged(reference: reference, status, dueAt: nil))
        guard let payment = book.payment(reference: reference)?.visible else {
            invariantFailure("INV-60: payment \(reference) vanished from the provider's book")
        }
        return payment
    }

    private mutating func persistRecord(_ record: ProviderBook.Record) {
        book.apply(record)
        bookFile.append(record)
    }
}

/// How the provider answers a request.
enum ProviderAnswer: Hashable {
    case now(HTTPResponse)
    /// When the payment's status is final, or the caller can't wait any longer.
    case onceSettled(reference: String)
    /// The answer is lost.
    case never

    static func payment(_ payment: ProviderPayment) -> Self { .now(payment.response) }
    static func refund(_ refund: ProviderRefund) -> Self {
        .now(.json { refund.writeProviderRefund(to: &$0) })
    }
}

/// The behaviour that a payment token selects in the simulated provider.
enum PaymentToken: Hashable {
    case succeeds
    case declines
    /// Succeeds after this delay, for which `confirm` waits.
    case succeedsLate(Milliseconds)
    /// Succeeds silently. The answer to `confirm` is lost, and there is no webhook.
    case succeedsSilently
    /// The buyer has to act first, as with 3-D Secure. Then it succeeds or is declined.
    case wantsAction(succeeds: Bool)
    /// Succeeds, but a refund takes this long.
    case refundsLate(Milliseconds)
    /// Succeeds. A refund succeeds too, but fails a second later.
    case refundFailsLater

    private static let delayMax = Milliseconds.seconds(86_400)

    /// An ordinary token succeeds. So does one that asks for a delay of more than a day.
    init(_ text: String) {
        switch text {
        case "tok_declined": self = .declines
        case "tok_timeout": self = .succeedsLate(.seconds(30))
        case "tok_unknown": self = .succeedsSilently
        case "tok_3ds": self = .wantsAction(succeeds: true)
        case "tok_3ds_declined": self = .wantsAction(succeeds: false)
        case "tok_refund_fails": self = .refundFailsLater
        default:
            self =
                Self.delay(text, after: "tok_slow_").map { .succeedsLate($0) }
                ?? Self.delay(text, after: "tok_refund_slow_").map { .refundsLate($0) } ?? .succeeds
        }
    }

    /// The delay of `tok_slow_<ms>`.
    private static func delay(_ text: String, after prefix: String) -> Milliseconds? {
        guard text.hasPrefix(prefix), let span = Int64(text.dropFirst(prefix.count)),
            (0...delayMax.rawValue).contains(span)
        else { return nil }
        return Milliseconds(span)
    }
}
