import HTTPProtocol
import Inventory
import NodeCore
import NodeRuntime
import PaymentProtocol
import Primitives
import SystemIO
import TestSupport

/// A client and the calls that a test makes with it.
final class ClientFixture {
    let loop: EventLoop
    let client: PaymentClient
    private let iterate: () throws -> Void
    private var lastCall: UInt64 = 0
    /// In order of arrival.
    private(set) var results: [(call: ProviderCallID, result: ProviderResult)] = []

    init(
        loop: EventLoop, address: SocketAddress, connectionsMax: Int = 256,
        waitingMax: Int = 1_000, timeout: Milliseconds = waitLimit,
        iterate: @escaping () throws -> Void
    ) throws {
        self.loop = loop
        self.iterate = iterate
        guard let host = HTTPHost("\(address)") else { throw NeverHappened() }
        client = PaymentClient(
            loop: loop, addresses: [address], host: host, connectionsMax: connectionsMax,
            waitingMax: waitingMax, timeout: timeout)
    }

    /// A client of a server whose answers the test decides.
    convenience init(to stub: StubServer, loop: EventLoop, timeout: Milliseconds = waitLimit) throws
    {
        try self.init(loop: loop, address: stub.address, timeout: timeout) {
            loop.iterate(waitingAtMost: Milliseconds(50))
        }
    }

    @discardableResult
    func start(_ request: ProviderCall.Request, settled: [SettledRefund]? = nil) -> ProviderCallID {
        lastCall += 1
        let id = ProviderCallID(lastCall)
        var call = ProviderCall(id: id, request: request)
        call.settledRefunds = settled
        client.perform(call) { [unowned self] call, result in results.append((call, result)) }
        return id
    }

    func wait(forResults count: Int) throws {
        try TestSupport.iterate(iterate) { results.count >= count }
    }

    func call(
        _ request: ProviderCall.Request, settled: [SettledRefund]? = nil
    ) throws -> ProviderResult {
        let id = start(request, settled: settled)
        try TestSupport.iterate(iterate) { results.contains { $0.call == id } }
        guard let result = results.first(where: { $0.call == id })?.result else {
            throw NeverHappened()
        }
        return result
    }
}

extension ProviderResult {
    var payment: ProviderPayment? {
        guard case .payment(let payment) = self else { return nil }
        return payment
    }

    var refundReference: String? {
        guard case .refunded(let reference) = self else { return nil }
        return reference
    }

    var unknownReason: String? {
        switch self {
        case .unknown(let reason), .notTaken(let reason): reason
        case .payment, .absent, .refused, .refunded, .refundPending, .refundFailed: nil
        }
    }

    var refusalReason: String? {
        guard case .refused(let reason, _) = self else { return nil }
        return reason
    }

    var isAbsent: Bool {
        guard case .absent = self else { return false }
        return true
    }
}

extension PaymentDetails {
    static func sample(
        _ number: UInt128 = 1, amount: Int64 = 4_500, token: String = "tok_visa",
        reference: String = ""
    ) -> PaymentDetails {
        PaymentDetails(
            id: PaymentID(group: .first, shard: ShardID(3), bits: number),
            order: OrderID(group: .first, shard: ShardID(3), bits: number),
            hold: HoldID(group: .first, shard: ShardID(3), bits: number), status: .pending,
            token: token,
            provider: "simulated", amount: amount, currency: "EUR", deadline: .zero,
            reference: reference)
    }

    func with(reference: String) -> PaymentDetails {
        var payment = self
        payment.reference = reference
        return payment
    }
}

extension RefundView {
    static func sample(of payment: PaymentDetails, reference: String, amount: Int64 = 4_500)
        -> RefundView
    {
        RefundView(
            id: RefundID(group: .first, shard: ShardID(3), bits: payment.id.bits),
            payment: payment.id,
            provider: "simulated", paymentReference: reference, amount: amount, currency: "EUR",
            status: .due)
    }
}
