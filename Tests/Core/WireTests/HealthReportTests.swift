import Primitives
import Testing

@testable import Wire

/// Later versions must read these bytes.
@Test func healthReportsAreUnchanged() throws {
    let incident = Incident(code: "c", organization: nil, detail: "d", since: WallTime(9))
    let report = HealthReport(
        from: .init(program: "p", organization: "o", name: "n"), age: Milliseconds(7), [incident])
    var writer = ByteWriter()
    report.encode(into: &writer)
    #expect(Hex.encode(writer.bytes) == "0170016f016e0700000001630001640900000000000000")
    var reader = ByteReader(writer.bytes)
    #expect(try HealthReport.decode(from: &reader) == report)
}
