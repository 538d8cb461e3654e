import HTTPProtocol
import Primitives

/// The input chooses samples, changes a few of their slots, and lets time pass in between.
enum APIProperties {
    private static let requestsMax = 24
    private static let seconds: [Int64] = [
        1, 120, 1_000, 86_400, 4_000, 100 * 86_400, 500 * 86_400,
    ]

    static func check(_ input: [UInt8]) throws(BrokenProperty) -> Verdict {
        var choices = Choices(input)
        var sale = try GeneratedSale()
        let samples = SampleSale.shared.samples
        var verdict = Verdict.refused
        for _ in 0..<requestsMax where !choices.isEmpty {
            let index = choices.number(below: samples.count + seconds.count)
            guard index < samples.count else {
                sale.stage.pass(.seconds(seconds[index - samples.count]))
                continue
            }
            var request = GeneratedRequest(samples[index])
            for _ in 0..<choices.number(below: 4) { request = changed(request, by: &choices) }
            verdict = try sale.send(request).answer.status < 400 ? .accepted : .refused
        }
        if sale.hasChanged { try sale.checkFiles() }
        return verdict
    }

    private static func changed(
        _ request: GeneratedRequest, by choices: inout Choices
    ) -> GeneratedRequest {
        let slot = request.sample.slots[choices.number16() % request.sample.slots.count]
        // Sizes would multiply with each change.
        guard request.value.json.count < 100_000, request.current(slot).json.count < 5_000 else {
            return request
        }
        guard choices.seldom() else {
            let candidates = request.candidates(for: slot)
            return request.setting(slot, to: candidates[choices.number16() % candidates.count])
        }
        let bytes = choices.bytes(atMost: choices.number(below: 48))
        let text = JSONValue.string(String(decoding: bytes, as: UTF8.self))
        return request.setting(slot, to: (try? JSONValue(parsing: bytes)) ?? text)
    }

    /// Each unchanged sample, before and after a few others.
    static var seeds: [[UInt8]] {
        let count = SampleSale.shared.samples.count
        return (0..<count).map { first in
            (0..<4).flatMap { [UInt8((first + $0 * 7) % count), 0] }
        }
    }
}
