import API
import Foundation
import Fuzzing
import Testing

/// No call may occupy the node's thread for long, because others would wait and a leader would be
/// deposed. Times depend on the machine, so each call is compared with a hold.
@Test func noCallTakesTheThreadForLong() throws {
    // `scripts/bench calls` asks for the figures, in a state as large as the limits allow.
    guard ProcessInfo.processInfo.environment["HOLDFAST_CALLS"] == nil else {
        return print(try CostTable(.largest).text + costsPerByte())
    }
    let table = try CostTable(.small)
    for row in table.rows where row.ratio > 300 {
        Issue.record("\(row.call.endpoint), \(row.call.name): as long as \(row.ratio) holds")
    }
    #expect(Set(table.rows.map(\.call.endpoint)) == Set(Endpoint.allCases))
}

/// Each route's most expensive generated request, by the bytes of request and answer together.
private func costsPerByte() throws -> String {
    let sweeps = try BoundarySweep.calls.map { try BoundarySweep(of: $0, carryingOnAfter: .max) }
    let rows = sweeps.map(\.worst).sorted { $0.nanosecondsPerByte > $1.nanosecondsPerByte }.map {
        "| \($0.request) | \($0.status) | \($0.bytes) | \($0.nanoseconds / 1_000) "
            + "| \($0.nanosecondsPerByte) |\n"
    }
    return "\n| request | status | bytes | µs | ns a byte |\n|---|---|---|---|---|\n"
        + rows.joined()
        + "\nRequests generated: \(sweeps.map(\.requestCount).reduce(0, +))\n"
}
