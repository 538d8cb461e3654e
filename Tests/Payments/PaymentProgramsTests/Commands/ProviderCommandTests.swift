import Glibc
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO
import Telemetry
import TestSupport
import Testing

@testable import PaymentPrograms

/// `holdfast provider` from its start to its exit code, on a thread of the test's own.
struct ProviderCommandTests {
    private let directory: TemporaryDirectory
    private let secretFile: String

    init() throws {
        directory = try TemporaryDirectory()
        secretFile = try directory.write("secret", "whsec_test\n")
    }

    private var arguments: [String] {
        [
            "--listen", "127.0.0.1:0", "--dir", directory.file("provider"),
            "--webhook-secret-file", secretFile,
        ]
    }

    @Test func theProviderServesUntilSIGTERMAndKeepsItsPayments() throws {
        for run in 1...2 {
            let command = try RunningCommand(arguments)
            let started = try command.line("started")
            #expect(started["payments"]?.integer == Int64(run - 1))
            var client: CommandClient? = try CommandClient(of: started)
            #expect(try client?.post("/v1/payments", payment(run)) == 200)
            client = nil
            command.signal(SIGTERM)
            #expect(command.exitCode() == 0)
            #expect(try command.line("stopped")["exit_code"]?.integer == 0)
        }
    }

    @Test(arguments: [("127.0.0.1:0", 0), ("0.0.0.0:0", 1)])
    func theProviderWarnsIfOthersCanReachIt(_ address: String, _ warnings: Int) throws {
        var commandLine = arguments
        commandLine[1] = address
        let command = try RunningCommand(commandLine)
        _ = try command.line("started")
        command.signal(SIGTERM)
        #expect(command.exitCode() == 0)
        #expect(command.messages.count { $0.contains("any token") } == warnings)
    }

    /// An orderly stop would wait for the request, which never finishes.
    @Test func aSecondSIGINTEndsTheProviderAtOnce() throws {
        // An orderly stop waits for a few seconds. A machine that stalls for that long may miss
        // them once, but not repeatedly.
        var exitCode: Int32? = 0
        for _ in 0..<5 where exitCode == 0 { exitCode = try interruptTwice() }
        #expect(exitCode == 130)
    }

    private func interruptTwice() throws -> Int32? {
        let command = try RunningCommand(arguments)
        let client = try CommandClient(of: try command.line("started"))
        #expect(try client.post("/v1/payments", payment(1)) == 200)
        try client.send("POST /v1/pay")
        // Input is read in order, so an answer on another connection shows that the rest arrived.
        let other = try CommandClient(of: try command.line("started"))
        #expect(try other.post("/v1/payments", payment(1)) == 200)
        command.signal(SIGINT)
        _ = try command.line("stopping")
        command.signal(SIGINT)
        return command.exitCode()
    }

    /// The device accepts no writes, so the client must get no answer.
    @Test func aBookFailureEndsTheProviderBeforeItAnswers() throws {
        try directory.link("provider/ledger.jsonl", to: "/dev/full")
        let command = try RunningCommand(arguments)
        let client = try CommandClient(of: try command.line("started"))
        #expect(throws: NeverHappened.self) {
            try client.post("/v1/payments", payment(1), within: Milliseconds(300))
        }
        #expect(command.exitCode() == 1)
        #expect(try command.line("ledger failure")["reason"]?.text?.contains("No space") == true)
    }

    @Test func aFailureToStartIsLoggedAndExitsWith1() throws {
        let log = LogLines()
        var commandLine = arguments
        commandLine[5] = directory.file("nowhere")
        #expect(ProviderCommand.serve(try ProviderArguments(commandLine), logger: log.logger) == 1)
        #expect(log.reasons.last?.contains("nowhere: No such file") == true)

        commandLine[5] = try directory.write("empty", "\n\n")
        #expect(ProviderCommand.serve(try ProviderArguments(commandLine), logger: log.logger) == 1)
        #expect(log.reasons.last?.contains("must contain 1 to") == true)

        let running = try RunningCommand(arguments)
        _ = try running.line("started")
        #expect(ProviderCommand.serve(try ProviderArguments(arguments), logger: log.logger) == 1)
        #expect(log.reasons.last?.contains("uses this directory") == true)
        running.signal(SIGTERM)
        #expect(running.exitCode() == 0)
    }

    @Test func theSecretIsTheFileWithoutItsLastLineFeed() throws {
        func secret(_ text: String) throws -> [UInt8] {
            var commandLine = arguments
            commandLine[5] = try directory.write("other", text)
            return try readSecret(ProviderArguments(commandLine).webhookSecretFile).bytes
        }
        #expect(try secret("whsec_test\n") == Array("whsec_test".utf8))
        #expect(try secret(" a\nb ") == Array(" a\nb ".utf8))
        #expect(throws: UsageError.self) { try secret(String(repeating: "x", count: 5_000)) }
    }

    private func payment(_ number: Int) -> String {
        """
        {"attempt_id":"pay_\(number)","amount":700,"currency":"EUR","token":"tok_visa"}
        """
    }
}

/// Collects the lines of a log.
final class LogLines: Sendable {
    private let written = Mutex<[[UInt8]]>([])

    var logger: Logger {
        Logger(
            level: .info, node: nil, now: SystemClock.wallNow,
            sink: { line in self.written.withLock { $0.append(line) } })
    }

    var lines: [JSONValue] {
        written.withLock(\.self).compactMap { try? JSONValue(parsing: $0) }
    }

    var reasons: [String] { lines.compactMap { $0["reason"]?.text } }
}

/// Runs the command on a thread that receives its own signals.
private final class RunningCommand {
    private final class State: Sendable {
        let log = LogLines()
        let thread = Mutex<pthread_t?>(nil)
        let exitCode = Mutex<Int32?>(nil)
    }

    private let state: State
    private let thread: Thread

    init(_ arguments: [String]) throws {
        let state = State()
        let arguments = try ProviderArguments(arguments)
        self.state = state
        thread = try Thread.start(name: "provider") {
            state.thread.withLock { $0 = pthread_self() }
            let code = ProviderCommand.serve(arguments, logger: state.log.logger)
            state.exitCode.withLock { $0 = code }
        }
    }

    var messages: [String] { state.log.lines.compactMap { $0["message"]?.text } }

    /// Waits for the line with this message.
    func line(_ message: String) throws -> JSONValue {
        var found: JSONValue?
        try iterate({ usleep(1_000) }) {
            found = state.log.lines.first { $0["message"]?.text == message }
            return found != nil
        }
        guard let found else { throw NeverHappened() }
        return found
    }

    func signal(_ number: Int32) {
        state.thread.withLock { thread in
            if let thread { pthread_kill(thread, number) }
        }
    }

    func exitCode() -> Int32? {
        thread.join()
        return state.exitCode.withLock(\.self)
    }
}

/// A client that keeps its connection, on a loop of its own.
private final class CommandClient {
    private let socket: StreamSocket
    private var buffer = [UInt8](repeating: 0, count: 4_096)

    init(of started: JSONValue) throws {
        guard let address = started["address"]?.text.flatMap({ SocketAddress($0) }) else {
            throw NeverHappened()
        }
        socket = try StreamSocket.connect(to: address)
    }

    /// - Returns: the answer's status.
    func post(
        _ path: String, _ body: String, within limit: Milliseconds = waitLimit
    ) throws -> UInt16? {
        var output = OutputBuffer(byteLimit: 65_536)
        let head = "POST \(path) HTTP/1.1\r\nHost: x\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
        output.append(Array("\(head)\(body)".utf8))
        var received: [UInt8] = []
        try iterate({ usleep(1_000) }, within: limit) {
            _ = try? output.flush(to: socket)
            if case .bytes(let count)? = try? socket.receiveBytes(into: &buffer) {
                received += buffer[..<count]
            }
            return received.last == UInt8(ascii: "}")
        }
        let fields = String(decoding: received, as: UTF8.self).split(separator: " ")
        return fields.count > 1 ? UInt16(fields[1]) : nil
    }

    /// Sends an incomplete request.
    func send(_ text: String) throws {
        var output = OutputBuffer(byteLimit: 4_096)
        output.append(Array(text.utf8))
        _ = try output.flush(to: socket)
    }
}
