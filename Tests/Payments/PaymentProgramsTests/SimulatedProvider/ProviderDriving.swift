import PaymentProtocol
import Primitives
import SimulatedDisks

@testable import PaymentPrograms

typealias DiskProvider = SimulatedProvider<SharedDisk>

extension Instant {
    /// The given number of milliseconds into a test, on both clocks.
    static func at(_ milliseconds: Int64) -> Instant {
        Instant(
            monotonic: .zero + Milliseconds(milliseconds),
            wall: WallTime(1_800_000_000_000 + milliseconds))
    }
}

extension SimulatedProvider where Store == SharedDisk {
    init(_ disk: SharedDisk, at now: Instant = .at(0)) throws(ProviderError) {
        try self.init(disk: disk, directory: "var/provider", at: now)
    }

    /// Creates a payment and returns its reference, which is derived from its id.
    mutating func make(
        _ id: String, amount: Int64 = 4_500, currency: String = "EUR",
        token: String = "tok_visa", at now: Instant = .at(0)
    ) throws(ProviderProblem) -> String {
        let new = ProviderPayment(
            id: id, reference: "pi_\(id)", status: .requiresConfirmation, amount: amount,
            currency: currency)
        _ = try create(new, token: token, at: now)
        return new.reference
    }

    func status(_ id: String) -> ProviderPayment.Status? {
        book.payment(id: id)?.visible.status
    }
}
