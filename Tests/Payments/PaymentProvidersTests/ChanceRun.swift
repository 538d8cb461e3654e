import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
import ProviderStandIns

/// A few payments at a provider that misbehaves as a seed decides. Nodes make every request that
/// they may, repeatedly and concurrently, and programs are killed meanwhile. Each final status that
/// the adapter reports is recorded and checked against what follows.
struct ChanceRun<Account: ProviderAccount> {
    private struct Talk {
        var conversation: any Conversation
        /// Nil if the conversation has not begun.
        var call: OutgoingCall?
        let payment: Int
        let isConfirm: Bool
        var isCreate = false
        /// The webhook that began the conversation. It is acknowledged once that succeeds.
        var webhook: WebRequest?
    }

    private struct Payment {
        var terms: PaymentTerms
        var reference: String?
        var isPayable = false
        /// The first final status that was reported to a node: succeeded, declined or cancelled.
        var end: ProviderPayment.Status?
        var isOverdue = false
        var refund: ProviderRefund.Status?
    }

    /// A buyer's action at the provider.
    typealias Buyer = (
        inout ProviderStandIn<Account>, _ payment: ProviderPayment, inout PRNG, WallTime
    ) -> PaymentProof?

    private let adapter: any ProviderAdapter
    private var standIn: ProviderStandIn<Account>
    private let buyer: Buyer
    private var random: PRNG
    private var now = WallTime(1_800_000_000_000)
    private var payments: [Payment]
    private var proofs: [Int: PaymentProof] = [:]
    private var conversations: [Talk] = []
    private var serial = 0
    private(set) var violations: [String] = []
    /// The payments' final statuses, as reported to the nodes.
    var ends: [ProviderPayment.Status] { payments.compactMap(\.end) }

    init(
        seed: UInt64, _ adapter: any ProviderAdapter, _ standIn: ProviderStandIn<Account>,
        tokens: [String], currency: String, buyer: @escaping Buyer
    ) {
        self.adapter = adapter
        self.standIn = standIn
        self.buyer = buyer
        var random = PRNG(seed: seed)
        let now = now
        payments = (1...3).map { number in
            PaymentTerms(
                id: "pay_\(seed)_\(number)", amount: Int64(random.next(in: 100...90_000)),
                currency: currency, token: tokens[random.next(in: 0...tokens.count - 1)],
                beganAt: now)
        }.map { Payment(terms: $0) }
        self.random = random
    }

    /// Runs to the end: first with faults, then until nothing more happens.
    mutating func run() {
        for _ in 0..<120 {
            now = now + Milliseconds(Int64(random.next(in: 0...2_000)))
            if random.next(below: 3) == 0 { ask() } else { advanceOneConversation() }
            if random.next(below: 6) == 0 { readWebhooks() }
            // The program is killed, and another takes over.
            if random.next(below: 40) == 0 { kill() }
        }
        let hasLostWebhook = standIn.misbehaviour.hasLostWebhook
        standIn.misbehaviour = .none
        while !conversations.isEmpty { advanceOneConversation() }
        for _ in 0..<20 {
            now = now + .seconds(300)
            readWebhooks()
            while !conversations.isEmpty { advanceOneConversation() }
        }
        // In the other runs, webhooks alone must tell the nodes everything.
        if hasLostWebhook { pollEverything() }
        checkCharges()
    }

    private mutating func pollEverything() {
        for (index, payment) in payments.enumerated() {
            guard let reference = payment.reference else { continue }
            let id = payment.terms.id
            begin(.fetch(id: id, reference: reference), "", index)
            guard payment.refund != nil else { continue }
            let terms = RefundTerms(
                id: "ref_\(id)", paymentReference: reference, amount: payment.terms.amount,
                currency: payment.terms.currency)
            begin(.refund(terms), "ref_\(id):refund", index)
        }
        while !conversations.isEmpty { advanceOneConversation() }
    }

    private mutating func kill() {
        for case let webhook? in conversations.map(\.webhook) {
            standIn.recordWebhookResponse(nil, to: webhook, at: now)
        }
        conversations = []
    }

    // MARK: nodes

    /// A node makes one of the requests that are allowed now.
    private mutating func ask() {
        let index = random.next(in: 0...payments.count - 1)
        if payments[index].terms.purpose == nil || random.next(below: 3) == 0 {
            payments[index].terms.purpose = PaymentPurpose(
                description: drawText(), order: "ord_1", event: "evt_1", reference: drawText())
        }
        let payment = payments[index]
        serial += 1
        let id = payment.terms.id
        guard let reference = payment.reference else {
            return begin(.create(payment.terms), "\(id):create", index)
        }
        if random.next(below: 30) == 0 { payments[index].isOverdue = true }
        switch random.next(below: 5) {
        case 0: begin(.create(payment.terms), "\(id):create", index)
        case 1: begin(.fetch(id: id, reference: reference), "", index)
        case 2 where payment.end == .succeeded:
            let terms = RefundTerms(
                id: "ref_\(id)", paymentReference: reference, amount: payment.terms.amount,
                currency: payment.terms.currency)
            begin(.refund(terms), "ref_\(id):refund", index)
        case _ where payment.isOverdue:
            // The gateway does the same if a provider would let both happen.
            let isConfirming = conversations.contains { $0.payment == index && $0.isConfirm }
            guard adapter.canCancelDuringConfirm || !isConfirming else { return }
            begin(.cancel(id: id, reference: reference), "\(id):cancel:\(serial)", index)
        case _ where payment.isPayable:
            let hasActed = proofs[index] != nil || random.next(below: 2) == 0
            let confirmation = PaymentConfirmation(
                reference: reference, id: id, token: hasActed ? "" : payment.terms.token,
                proof: proofs[index],
                receiptAddress: random.next(below: 3) == 0 ? badAddress : nil)
            begin(.confirm(confirmation), "\(id):confirm:\(serial)", index)
        default: break
        }
    }

    /// Events are renamed and references change during a payment, also to texts that are refused.
    private mutating func drawText() -> String {
        random.next(below: 5) == 0 ? tooLongText : "Lear"
    }

    private mutating func begin(_ request: PaymentRequest, _ key: String, _ payment: Int) {
        var (isConfirm, isCreate) = (false, false)
        if case .create = request { isCreate = true }
        if case .confirm = request { isConfirm = true }
        conversations.append(
            Talk(
                conversation: adapter.conversation(for: request, key: key, at: now),
                payment: payment, isConfirm: isConfirm, isCreate: isCreate))
    }

    /// Advances one conversation by one step, while the others wait.
    private mutating func advanceOneConversation() {
        guard !conversations.isEmpty else { return }
        let index = random.next(in: 0...conversations.count - 1)
        var talk = conversations[index]
        let step: ConversationStep
        if let call = talk.call {
            var request = call.request
            request.headers["Host"] = "provider"
            let response = standIn.respond(to: request, at: now)
            let heard = response.isLost ? nil : response
            let isRepeated =
                random.next(below: 3) > 0 && adapter.shouldRepeat(call, after: heard)
            step = isRepeated ? .call(call) : talk.conversation.takeResponse(heard)
        } else {
            step = talk.conversation.begin()
        }
        switch step {
        case .call(let call):
            talk.call = call
            conversations[index] = talk
        case .end(let finding):
            conversations.remove(at: index)
            learn(finding)
            if finding.payment?.reason == .requestRefused
                || talk.isCreate && finding.problem == .unprocessableContent
            {
                violations.append("an optional field has cost a sale: \(finding)")
            }
            if let webhook = talk.webhook {
                standIn.recordWebhookResponse(
                    finding.problem == nil ? 200 : 503, to: webhook, at: now)
            }
        }
    }

    private mutating func readWebhooks() {
        for webhook in standIn.takeWebhooks(at: now) {
            guard
                case .relevant(let conversation) = adapter.read(
                    webhook: webhook.body, webhook.headers, at: now)
            else {
                standIn.recordWebhookResponse(200, to: webhook, at: now)
                continue
            }
            // The finding says which payment it belongs to.
            conversations.append(
                Talk(
                    conversation: conversation, payment: -1, isConfirm: false, webhook: webhook))
        }
    }

    // MARK: checking reports against the truth

    private mutating func learn(_ finding: Finding) {
        switch finding {
        case .problem, .dispute: break
        case .refund(let refund):
            guard let index = payments.firstIndex(where: { "ref_\($0.terms.id)" == refund.id })
            else { return violations.append("a refund of nobody: \(refund)") }
            payments[index].refund = refund.status
        case .payment(let found):
            guard let index = payments.firstIndex(where: { $0.terms.id == found.id }) else {
                return violations.append("a payment of nobody: \(found)")
            }
            learn(found, of: index)
        }
    }

    private mutating func learn(_ found: ProviderPayment, of index: Int) {
        let known = payments[index]
        if let reference = known.reference, reference != found.reference {
            violations.append("\(known.terms.id) is \(reference) and \(found.reference)")
        }
        payments[index].reference = found.reference
        payments[index].isPayable = found.status == .requiresConfirmation
        if found.amount != known.terms.amount || found.currency != known.terms.currency {
            violations.append("\(found) instead of \(known.terms)")
        }
        if found.status == .requiresAction,
            let proof = buyer(&standIn, found, &random, now)
        {
            proofs[index] = proof
            payments[index].isPayable = true
        }
        guard found.status.isFinal else { return }
        if let end = known.end, (end == .succeeded) != (found.status == .succeeded) {
            violations.append("\(known.terms.id) was \(end) and is \(found.status)")
        }
        payments[index].end = known.end ?? found.status
    }

    private mutating func checkCharges() {
        let answer = standIn.respond(to: WebRequest("GET", "/charges"), at: now)
        guard case .array(let rows)? = (try? JSONValue(parsing: answer.body))?["data"] else {
            return violations.append("no charges to be read")
        }
        let charges = rows.compactMap { ProviderPayment($0) }
        for payment in payments {
            let taken = charges.filter { $0.id == payment.terms.id }
            if taken.count > 1 { violations.append("\(payment.terms.id) is charged twice") }
            switch payment.end {
            case .succeeded? where taken.isEmpty, .declined? where !taken.isEmpty,
                .cancelled? where !taken.isEmpty:
                violations.append("\(payment.terms.id) is said to be \(payment.end, default: "")")
            case nil where !taken.isEmpty:
                violations.append("nobody heard that \(payment.terms.id) is charged")
            default: break
            }
            let givenBack = taken.first?.amountRefunded ?? 0
            let isRefunded = payment.refund == .succeeded || payment.refund == .pending
            if givenBack != (isRefunded ? payment.terms.amount : 0) && payment.refund != nil {
                violations.append("\(payment.terms.id): refund \(payment.refund, default: "")")
            }
        }
    }
}
