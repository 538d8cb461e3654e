import CommandSupport
import Primitives
import SystemIO

/// A program that takes a message as `sendmail -t -i` does. It does TLS and logs in.
struct Sendmail {
    private let program: String

    init(_ arguments: ParsedArguments) throws(CommandFailure) {
        let name = arguments.value("--sendmail") ?? "/usr/sbin/sendmail"
        guard let path = ChildProcess.find(name) else {
            throw CommandFailure(
                "\(name) is not a program. Install msmtp-mta, or name another with --sendmail")
        }
        program = path
    }

    func begin(_ message: [UInt8], timeout: Milliseconds) throws(MailFailure) -> ChildProcess {
        try .forMail(program, ["-t", "-i"], input: message, keeping: .errors, timeout: timeout)
    }
}

extension ChildProcess {
    /// If a program can't be started, every message would fail.
    static func forMail(
        _ program: String, _ arguments: [String], input: [UInt8], keeping stream: Stream,
        timeout: Milliseconds
    ) throws(MailFailure) -> ChildProcess {
        do {
            return try .init(program, arguments, input: input, keeping: stream, timeout: timeout)
        } catch {
            throw MailFailure(cause: .account, reason: error.reason)
        }
    }

    /// For a run of `sendmail`. Nil if it is still running after `span`.
    func result(within span: Milliseconds) -> Result<Void, MailFailure>? {
        switch end(within: span) {
        case nil: nil
        case .killed: .failure(.hung)
        case .exited(0, _): .success(())
        case .exited(let code, let bytes):
            .failure(MailFailure(exitCode: code, output: String(decoding: bytes, as: UTF8.self)))
        }
    }
}
