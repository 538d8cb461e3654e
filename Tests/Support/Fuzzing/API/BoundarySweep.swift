import HTTPProtocol
import Primitives

/// Sends a call with every boundary value in every slot, and with every pair of large values.
package struct BoundarySweep {
    /// A request's processor time on all threads, and the combined size of request and answer.
    package struct Cost: Sendable {
        package var request = ""
        package var status = 0
        package var bytes = 1
        package var nanoseconds: UInt64 = 0

        package var nanosecondsPerByte: UInt64 { nanoseconds / UInt64(bytes) }
    }

    /// The names of all calls.
    package static var calls: [String] {
        Set(SampleSale.shared.samples.map(\.call.name)).sorted()
    }

    package private(set) var requestCount = 0
    package private(set) var acceptedCount = 0
    /// The most expensive request per byte. Only meaningful if the process does nothing else.
    package private(set) var worst = Cost()
    private var sale: GeneratedSale

    /// - Parameters:
    ///   - share: the sale is run to its end after every `share` accepted writes.
    ///   - step: once the call has been both accepted and refused, only one in `step` of the
    ///     remaining requests is sent.
    package init(
        of call: String, carryingOnAfter share: Int, sendingOneIn step: Int = 1
    ) throws(BrokenProperty) {
        sale = try GeneratedSale()
        var writes = 0
        var random = PRNG(seed: 1)
        let samples = SampleSale.shared.samples.filter { $0.call.name == call }
        for (index, sample) in samples.enumerated() {
            // Headers are tried once for each caller.
            let isRepeated = samples[..<index].contains {
                $0.request["header"] == sample.request["header"]
            }
            let slots = sample.slots.filter { !isRepeated || $0.steps[0] != .field("header") }
            for request in Self.requests(from: GeneratedRequest(sample), slots) {
                let hasBoth = acceptedCount > 0 && acceptedCount < requestCount
                if hasBoth, random.next(in: 1...step) > 1 { continue }
                try send(request)
                guard sale.hasChanged else { continue }
                writes += 1
                do {
                    if writes % share == 0 { try sale.carryOn() }
                } catch {
                    throw BrokenProperty("\(error), after \(request.description)")
                }
                sale = try GeneratedSale()
            }
        }
    }

    private static func requests(from sample: GeneratedRequest, _ slots: [Slot])
        -> [GeneratedRequest]
    {
        let singles = slots.flatMap { slot in
            sample.candidates(for: slot).map { sample.setting(slot, to: $0) }
        }
        let filled = slots.filter { $0.steps[0] == .field("body") && sample.value[$0.steps] != nil }
        // Later slots are inside earlier ones, so they are changed first.
        let pairs = filled.indices.flatMap { index in
            Boundaries.large(for: sample.current(filled[index])).flatMap { value in
                let request = sample.setting(filled[index], to: value)
                return filled[..<index].flatMap { other in
                    let current = request.current(other)
                    return (current.json.count > 5_000 ? [] : Boundaries.large(for: current))
                        .filter { $0.json.count < 200_000 }.map { request.setting(other, to: $0) }
                }
            }
        }
        return singles + pairs
    }

    private mutating func send(_ request: GeneratedRequest) throws(BrokenProperty) {
        var cost = try Cost(of: request, in: &sale)
        requestCount += 1
        if cost.status < 400 { acceptedCount += 1 }
        // A cost counts only if it can be reproduced.
        for _ in 0..<3 where cost.nanosecondsPerByte > worst.nanosecondsPerByte {
            var fresh = try GeneratedSale()
            cost.nanoseconds = min(cost.nanoseconds, try Cost(of: request, in: &fresh).nanoseconds)
        }
        if cost.nanosecondsPerByte > worst.nanosecondsPerByte { worst = cost }
    }
}

extension BoundarySweep.Cost {
    fileprivate init(
        of request: GeneratedRequest, in sale: inout GeneratedSale
    ) throws(BrokenProperty) {
        let (answer, bytes) = try sale.send(request)
        self.init(
            request: request.description, status: answer.status, bytes: bytes + answer.bytes,
            nanoseconds: answer.nanoseconds + UInt64(clamping: answer.otherNanoseconds))
    }
}
