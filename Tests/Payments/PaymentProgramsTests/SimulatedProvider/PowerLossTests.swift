import PaymentProtocol
import Primitives
import SimulatedDisks
import Testing

@testable import PaymentPrograms

/// Power fails during each disk operation in turn, and any unsynced data may be lost. Everything
/// that was reported before the failure must still be true after it.
struct PowerLossTests {
    /// Everything that has been reported to a client.
    private struct ReportedState {
        var payments: [String: ProviderPayment] = [:]
        var refunds: [String: String] = [:]
    }

    @Test(arguments: 0..<30 as Range<UInt64>)
    func nothingReportedIsLostInAPowerFailure(seed: UInt64) throws {
        var random = PRNG(seed: seed)
        let disk = SharedDisk()
        var reported = ReportedState()
        // Several runs on one medium, each ended by a power failure.
        for life in 0..<6 {
            disk.medium.disk.faults = SimulatedFaults()
            disk.medium.disk.faults.losesPowerAt = random.next(in: 1...24)
            do throws(ProviderError) {
                try live(&random, on: disk, &reported, from: .at(Int64(life) * 1_000))
            } catch {
                guard case .disk = error else { throw error }
            }
            disk.medium.disk.crash(random: &random)
            try check(reported, on: disk.copy)
        }
    }

    private func live(
        _ random: inout PRNG, on disk: SharedDisk, _ reported: inout ReportedState,
        from start: Instant
    ) throws(ProviderError) {
        var provider = try DiskProvider(disk, at: start)
        for step in 1...40 {
            let now = Instant(
                monotonic: start.monotonic + Milliseconds(Int64(step)),
                wall: start.wall + Milliseconds(Int64(step)))
            var touched: [String] = []
            var refunded: [String] = []
            for _ in 0..<random.next(in: 1...4) {
                act(&provider, &random, at: now, &touched, &refunded)
            }
            provider.settleDue(at: now)
            _ = try provider.commit()
            for id in touched { reported.payments[id] = provider.book.payment(id: id)?.visible }
            for refund in refunded {
                reported.refunds[refund] = provider.book.refund(id: refund)?.reference
            }
        }
    }

    /// Makes one request of a random kind. A refusal counts as an answer.
    private func act(
        _ provider: inout DiskProvider, _ random: inout PRNG, at now: Instant,
        _ touched: inout [String], _ refunded: inout [String]
    ) {
        let id = "pay_\(random.next(in: 0...9))"
        let tokens = ["tok_visa", "tok_declined", "tok_slow_3", "tok_unknown"]
        let token = tokens[random.next(in: 0...tokens.count - 1)]
        let known = provider.book.payment(id: id)?.visible.reference
        touched.append(id)
        do throws(ProviderProblem) {
            switch (known, random.next(in: 0...3)) {
            case (nil, _):
                let new = ProviderPayment(
                    id: id, reference: "pi_\(random.next())", status: .requiresConfirmation,
                    amount: 700, currency: "EUR")
                _ = try provider.create(new, token: token, at: now)
            case (let reference?, 0):
                _ = try provider.cancel(reference)
            case (let reference?, 1):
                let refund = "ref_\(random.next(in: 0...9))"
                _ = try provider.refund(
                    RefundTerms(id: refund, paymentReference: reference, amount: 100),
                    as: "re_\(random.next())", at: .at(0))
                refunded.append(refund)
            case (let reference?, _):
                _ = try provider.confirm(reference, at: now)
            }
        } catch {
            return
        }
    }

    private func check(_ reported: ReportedState, on disk: SharedDisk) throws {
        let provider = try DiskProvider(disk, at: .at(0))
        for (id, payment) in reported.payments {
            let now = try #require(provider.book.payment(id: id)?.visible)
            #expect(now.reference == payment.reference)
            #expect(now.amountRefunded >= payment.amountRefunded)
            if payment.status.isFinal { #expect(now.status == payment.status) }
            if payment.status == .processing { #expect(now.status != .requiresConfirmation) }
        }
        for (refund, reference) in reported.refunds {
            #expect(provider.book.refund(id: refund)?.reference == reference)
        }
        let charged = provider.book.payments.filter { $0.visible.status == .succeeded }
        #expect(provider.book.totals.map(\.count).reduce(0, +) == charged.count)
        for payment in provider.book.payments {
            #expect((0...payment.visible.amount).contains(payment.visible.amountRefunded))
        }
    }
}
