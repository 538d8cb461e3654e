import HTTPProtocol
import Inventory
import PaymentProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import RandomSales
import Simulation
import Testing

@testable import NodeCore

/// A sale whose cluster can be restored while Stripe's stand-in remembers everything. The leader's
/// driver asks for the refunds. Its calls overlap, and go on after it has stopped waiting for them.
struct RestoredSale {
    private struct Call {
        /// Nil once the node has stopped waiting.
        var id: ProviderCallID?
        var conversation: any Conversation
        var step: ConversationStep
    }

    static let shardCount = 2

    var random: PRNG
    var level = FeatureLevel.current
    /// Whether the leader tells the payment program which refunds it knows.
    var listsRefunds = false
    private(set) var inventory = Inventory(shardCount: shardCount)
    private(set) var files: [RowTables] = []
    private(set) var events: [EventID] = []
    private var index = LogIndex.zero
    private var now = WallTime(1_800_000_000_000)
    private var ticks: Int64 = 0
    private var driver = PaymentDriver()
    private var calls: [Call] = []
    private let adapter = StripeAdapter(
        key: "sk_test_1", webhookSecrets: [], returnURL: "https://shop.example/back")
    private var stripe = StripeStandIn(
        key: "sk_test_1", webhookSecrets: WebhookSecrets("whsec_1"), misbehaviour: .none,
        limits: .unlimited)

    init(seed: UInt64, level: FeatureLevel) {
        random = PRNG(seed: seed)
        self.level = level
        files = inventory.shards.map {
            RowTables($0, emptyDigest: inventory.position(of: $0).digest)
        }
        for step in NodeSale.venue.publication(of: NodeSale.sections, by: "o") { apply(step) }
        for number in 0..<3 {
            let event = CreateEvent(
                event: .derived(
                    owner: "o", key: "\(number)", in: .first, shardCount: Self.shardCount),
                owner: "o", bodyHash: 1, name: "Show", venue: NodeSale.venue,
                startsAt: WallTime(1_900_000_000_000), onSaleAt: nil, currency: "EUR",
                prices: [SectionPrice(section: "*", amount: 1_000)],
                ttl: HoldTTL(minSeconds: 1, defaultSeconds: 900, maxSeconds: 900),
                maxSeatsPerUser: nil)
            apply(.shard(event.event.shard, .createEvent(event)))
            events.append(event.event)
        }
    }

    mutating func bits() -> UInt128 { UInt128(random.next()) << 64 | UInt128(random.next()) }

    @discardableResult
    mutating func apply(_ command: Command) -> Outcome {
        index = index.next
        inventory.beginEntry(index, stamp: now, level: level)
        let outcome = inventory.apply(command)
        inventory.endEntry()
        save()
        return outcome
    }

    private mutating func save() {
        for (slot, shard) in inventory.shards.enumerated() {
            if let delta = inventory.takeDelta(of: shard, idle: .skip) {
                files[slot].applyDelta(delta)
            }
        }
    }

    private mutating func load() throws {
        inventory = Inventory(shardCount: Self.shardCount)
        for file in files.reversed() { try inventory.restore(file.image()) }
    }

    /// Does what `holdfast restore` does, and resumes the sale.
    mutating func restore(_ backup: [RowTables]) throws {
        while !calls.isEmpty { advanceCall(isHeard: false) }
        driver.reset()
        // Stripe forgets its idempotency keys after a day.
        now = now + .seconds(random.next(below: 2) == 0 ? 60 : 2 * 86_400)
        files = backup
        try load()
        let paused = inventory.pauseSales()
        save()
        try load()
        level = .current
        for (event, _) in paused {
            var change = AmendEvent(event: event)
            change.status = .onSale
            apply(.shard(event.shard, .amendEvent(change)))
        }
    }

    // MARK: the provider

    mutating func pay(_ payment: PaymentDetails) throws {
        let id = payment.id.text
        let token = "pm_card_visa"
        let terms = PaymentTerms(id: id, amount: payment.amount, currency: "EUR", token: token)
        let reference = try ask(.create(terms), key: id).reference
        let confirmation = PaymentConfirmation(reference: reference, id: id, token: token)
        let found = try ask(.confirm(confirmation), key: "\(id):confirm")
        try #require(found.status == .succeeded, "\(found)")
        let report = try #require(ObservePayment(payment: payment.id, found: found))
        apply(.shard(payment.id.shard, .observePayment(report)))
    }

    private mutating func ask(_ request: PaymentRequest, key: String) throws -> ProviderPayment {
        var conversation = adapter.conversation(for: request, key: key, at: now)
        var step = conversation.begin()
        while case .call(let call) = step {
            step = conversation.takeResponse(stripe.respond(to: call.request, at: now))
        }
        let payment: ProviderPayment? =
            if case .end(.payment(let payment)) = step { payment } else { nil }
        return try #require(payment, "\(step)")
    }

    /// What Stripe has refunded, by our id of the payment.
    mutating func refunded() throws -> [String: Int64] {
        let answer = stripe.respond(to: WebRequest("GET", "/charges"), at: now)
        guard case .array(let charges)? = try JSONValue(parsing: answer.body)["data"] else {
            return [:]
        }
        return Dictionary(
            uniqueKeysWithValues: charges.compactMap { ProviderPayment($0) }.map {
                ($0.id, $0.amountRefunded)
            })
    }

    // MARK: the leader

    private var clock: MonotonicTime { .zero + .seconds(300 * ticks) }

    /// Takes the steps of exchanges between events, and advances the calls for refunds a little.
    mutating func tick() {
        ticks += 1
        var search = MoveSearch()
        for step in inventory.moveSteps(&search, lookingAt: 16) { apply(step) }
        for id in driver.dueRefundCalls(at: clock, in: inventory) {
            guard let call = driver.request(of: id, in: inventory, isRestored: listsRefunds),
                case .refund(let refund) = call.request
            else { continue }
            var conversation = adapter.conversation(
                for: .refund(RefundTerms(refund, settled: call.settledRefunds)), key: "", at: now)
            let step = conversation.begin()
            calls.append(Call(id: id, conversation: conversation, step: step))
        }
        for _ in 0..<random.next(below: 6) where !calls.isEmpty { advanceCall(isHeard: true) }
    }

    var isQuiet: Bool {
        var search = MoveSearch()
        return calls.isEmpty && inventory.dueRefunds().isEmpty
            && inventory.moveSteps(&search, lookingAt: 16).isEmpty
    }

    private mutating func advanceCall(isHeard: Bool) {
        var call = calls.remove(at: random.next(in: 0...calls.count - 1))
        if !isHeard || random.next(below: 8) == 0, let id = call.id.take() {
            resolve(id, .unknown(reason: "no response in time"))
        }
        switch call.step {
        case .call(let outgoing):
            let response = stripe.respond(to: outgoing.request, at: now)
            call.step = call.conversation.takeResponse(random.next(below: 8) == 0 ? nil : response)
            calls.append(call)
        case .end(let finding):
            guard let id = call.id else { return }
            guard case .refund(let refund) = finding, refund.status == .succeeded else {
                return resolve(id, .unknown(reason: "\(finding)"))
            }
            resolve(id, .refunded(reference: refund.reference))
        }
    }

    private mutating func resolve(_ id: ProviderCallID, _ result: ProviderResult) {
        guard case .refunded(let report) = driver.resolve(id, result, in: inventory, at: clock)
        else { return }
        apply(.shard(report.refund.shard, .observeRefund(report)))
        driver.settled(.refund(report.refund))
    }
}
