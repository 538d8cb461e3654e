import Glibc
import SystemIO
import Testing

/// An unread log never blocks its writer.
@Suite struct LogOutputTests {
    private let line = [UInt8](repeating: UInt8(ascii: "x"), count: 999) + [UInt8(ascii: "\n")]

    /// Writes far more than fits, then counts what arrived.
    private func bytesThatFit(_ reader: Int32, _ writer: Int32) -> Int {
        let output = LogOutput(to: writer)
        for _ in 0..<10_000 { output.writeLine(line) }
        var buffer = [UInt8](repeating: 0, count: 16_000_000)
        return read(reader, &buffer, buffer.count)
    }

    @Test func aFullPipeTakesNoMoreAndKeepsItsMode() {
        var ends: [Int32] = [0, 0]
        #expect(pipe(&ends) == 0)
        let count = bytesThatFit(ends[0], ends[1])
        #expect(count > 0 && count < 10_000_000 && count % line.count == 0)
        #expect(fcntl(ends[1], F_GETFL) & O_NONBLOCK == 0)
        for end in ends { close(end) }
    }

    @Test func aFullSocketTakesNoMore() {
        var ends: [Int32] = [0, 0]
        #expect(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0)
        let count = bytesThatFit(ends[0], ends[1])
        #expect(count > 0 && count < 10_000_000)
        for end in ends { close(end) }
    }
}
