import Dispatch
import HTTPProtocol
import Primitives
import Synchronization
import Telemetry
import Testing

@Suite struct LoggerTests {
    @Test func aLogLineHasAnExactFormat() {
        let lines = Lines()
        let logger = lines.logger(level: .info)
        logger.enter(Term(7))
        logger.warn(
            "a slow disk",
            [
                "path": "/var/lib", "bytes": 12, "retried": false,
                "took_ms": .milliseconds(nanoseconds: 1_500_000), "seat_no": nil,
                "peer": "node \(2)",
            ])
        #expect(
            lines.text == [
                #"{"ts":"2026-11-22T10:15:30.123Z","level":"warn","node":"3","term":7,"#
                    + #""message":"a slow disk","path":"/var/lib","bytes":12,"retried":false,"#
                    + #""took_ms":1.5,"peer":"node 2"}"# + "\n"
            ])
    }

    @Test func aLogLineWithoutANodeHasNoTerm() {
        let lines = Lines()
        lines.logger(level: .info, node: nil).info("hello")
        #expect(
            lines.text == [
                #"{"ts":"2026-11-22T10:15:30.123Z","level":"info","message":"hello"}"# + "\n"
            ])
    }

    @Test(arguments: LogLevel.allCases)
    func linesBelowTheLevelAreDropped(_ level: LogLevel) throws {
        let lines = Lines()
        let logger = lines.logger(level: level)
        logger.error("e")
        logger.warn("w")
        logger.info("i")
        logger.debug("d")
        let levels = try lines.values().map { $0["level"]?.text ?? "" }
        #expect(levels == LogLevel.allCases.filter { $0 <= level }.map(\.rawValue))
    }

    @Test func fieldsOfDroppedLinesAreNotComputed() {
        let lines = Lines()
        let computed = Atomic(0)
        func field() -> LogFields {
            computed.add(1, ordering: .relaxed)
            return ["a": 1]
        }
        let logger = lines.logger(level: .warn)
        logger.debug("d", field())
        logger.info("i", field())
        logger.warn("w", field())
        #expect(computed.load(ordering: .relaxed) == 1)
    }

    @Test(arguments: ["\"", "\\", "\n", "\u{0}", "\u{1f}", "é🎭", "}\n{\"level\":\"error\"}"])
    func untrustedTextIsEscaped(_ text: String) throws {
        let lines = Lines()
        lines.logger(level: .info).info("received", ["text": .string(text)])
        // A NUL is legal JSON but not read by our own reader.
        if text != "\u{0}" { #expect(try lines.values().first?["text"]?.text == text) }
        let line = try #require(lines.text.first)
        #expect(line.utf8.count { $0 < 0x20 } == 1 && line.hasSuffix("}\n"))
    }

    @Test func longTextsAreCutBetweenCharacters() throws {
        let lines = Lines()
        let text = "a" + String(repeating: "é", count: 2_000)
        lines.logger(level: .info).info("received", ["text": .string(text)])
        let shown = try #require(try lines.values().first?["text"]?.text)
        #expect(shown == "a" + String(repeating: "é", count: 511) + "…")
    }

    @Test(
        arguments: [
            (0, "0"), (1, "0.000001"), (1_500_000, "1.5"), (2_000_000_000, "2000"),
            (UInt64.max, "18446744073709.551615"),
        ] as [(UInt64, String)])
    func millisecondsAreLoggedExactly(nanoseconds: UInt64, text: String) throws {
        let lines = Lines()
        lines.logger(level: .info).info("took", ["ms": .milliseconds(nanoseconds: nanoseconds)])
        #expect(lines.text.first?.contains("\"ms\":\(text)}") == true)
    }

    @Test(arguments: [(Int64.min, "1970-01-01T00"), (Int64.max, "9999-12-31T23")])
    func loggingSurvivesABrokenClock(milliseconds: Int64, start: String) throws {
        let lines = Lines()
        lines.logger(level: .info, now: WallTime(milliseconds)).info("tick")
        #expect(try lines.values().first?["ts"]?.text?.hasPrefix(start) == true)
    }

    @Test func linesFromManyThreadsStayWhole() throws {
        let lines = Lines()
        let logger = lines.logger(level: .info)
        DispatchQueue.concurrentPerform(iterations: 4) { thread in
            for number in Int64(0)..<100 {
                logger.enter(Term(UInt64(thread)))
                logger.info(
                    "tick", ["thread": .integer(Int64(thread)), "number": .integer(number)])
            }
        }
        let values = try lines.values()
        #expect(values.count == 400)
        #expect(values.allSatisfy { (0..<4).contains($0["term"]?.integer ?? -1) })
    }
}

/// The lines that a logger has written.
private final class Lines: Sendable {
    private let lines = Mutex<[[UInt8]]>([])

    func logger(
        level: LogLevel, node: NodeID? = NodeID(3), now: WallTime = WallTime(1_795_342_530_123)
    ) -> Logger {
        Logger(level: level, node: node, now: { now }) { line in
            self.lines.withLock { $0.append(line) }
        }
    }

    var text: [String] { lines.withLock { $0.map { String(decoding: $0, as: UTF8.self) } } }

    func values() throws -> [JSONValue] {
        try lines.withLock { $0 }.map { try JSONValue(parsing: $0) }
    }
}
