import CommandSupport
import Inventory
import Primitives
import SystemIO

/// Hands messages to a program with the interface of `sendmail -t -i`, such as msmtp. That program
/// connects to the mail server, with TLS and the account's password.
struct Sendmail {
    private let program: String

    init(_ arguments: ParsedArguments) throws(CommandError) {
        let name = arguments.value("--sendmail") ?? "/usr/sbin/sendmail"
        guard let path = ChildProcess.find(name) else {
            throw CommandError(
                "\(name) is not a program. Install msmtp-mta, or name another with --sendmail")
        }
        program = path
    }

    func begin(_ message: [UInt8], timeout: Milliseconds) throws(MailError) -> ChildProcess {
        try .forMail(program, ["-t", "-i"], input: message, keeping: .errors, timeout: timeout)
    }
}

extension ChildProcess {
    /// Starts a program. A failure counts as the account's, because every message would fail.
    static func forMail(
        _ program: String, _ arguments: [String], input: [UInt8], keeping stream: Stream,
        timeout: Milliseconds
    ) throws(MailError) -> ChildProcess {
        do {
            return try .init(program, arguments, input: input, keeping: stream, timeout: timeout)
        } catch {
            throw MailError(cause: .account, reason: error.reason)
        }
    }

    /// For a run of `sendmail`. Nil if it is still running after `span`.
    func result(within span: Milliseconds) -> Result<Void, MailError>? {
        switch end(within: span) {
        case nil: nil
        case .killed: .failure(.hung)
        case .exited(0, _): .success(())
        case .exited(let code, let bytes):
            .failure(MailError(exitCode: code, output: String(decoding: bytes, as: UTF8.self)))
        }
    }
}

/// Why `sendmail` didn't accept a message. The cause decides whether only this message waits, or
/// all mail does.
struct MailError: Error {
    enum Cause {
        /// Every message would fail, whatever the password.
        case account
        /// The login has failed, and another password may work.
        case password
        /// The server's reply blames the sender's account. Some servers say the same about one
        /// recipient.
        case sender
        /// The server says that there is no such address.
        case address
        /// The server has refused this message for another reason, permanently (`refused`) or
        /// temporarily (`deferred`). If it does that to every message, the account is to blame.
        case refused, deferred
        /// No answer came in time, so the server may have taken the message.
        case timeout
        /// Probably the server is away. Other messages will show that.
        case unclear
    }

    var cause = Cause.unclear
    /// The text for the log, without any address or secret link.
    let reason: String
    /// What to do, if the refusal is a known one.
    var advice: String?

    static let hung = MailError(cause: .timeout, reason: "sendmail hung or crashed")
    /// EX_NOPERM of sysexits(3).
    static let loginExitCode: Int32 = 77
    /// EX_DATAERR, EX_NOUSER and EX_CONFIG.
    private static let dataExitCode: Int32 = 65
    private static let noUserExitCode: Int32 = 67
    private static let configurationExitCode: Int32 = 78

    var logText: String { advice.map { "\($0) \(reason)" } ?? reason }

    /// Whether the recipient's mailbox may not exist. This is for the test message. It also accepts
    /// replies that are too vague to give up a buyer's message for.
    var mayLackMailbox: Bool {
        cause == .address
            || [.refused, .deferred].contains(cause) && says("recipient address")
                && says("no such", "user unknown", "unknown user", "mailbox", "not exist", "unrout")
                && !says(" 5.7.", "temporar")
    }

    /// Blames the address if it was refused and isn't ASCII. A name such as `jürgen@` needs
    /// SMTPUTF8 (RFC 6531), and has no other spelling. msmtp doesn't ask for that extension:
    /// versions 1.8.28 to 1.8.33 look only at the domain, and earlier ones lack it.
    func considering(_ recipient: EmailAddress) -> MailError {
        guard cause == .refused, !recipient.inHeader.allSatisfy(\.isASCII),
            says("recipient address", "5.6.7", "smtputf8")
        else { return self }
        return MailError(
            cause: .address, reason: reason,
            advice: "The address has letters beyond ASCII before its @, which many servers "
                + "refuse. Give the order another address.")
    }

    private func says(_ parts: String...) -> Bool {
        parts.contains { reason.lowercased().contains($0) }
    }
}

extension MailError {
    /// Classifies a failure by the exit codes of sysexits(3), and by the server's reply that msmtp
    /// quotes (RFC 5321 §4.2, RFC 3463). Many servers refuse an account only when it names a
    /// recipient.
    init(exitCode: Int32, output: String) {
        // Remove addresses and secret ids, because a spam filter may quote the link that it
        // dislikes.
        let words = output.split(whereSeparator: \.isWhitespace).filter { word in
            !["@", "ord_", "wish_"].contains { word.contains($0) }
        }
        let text = words.joined(separator: " ")
        func says(_ parts: String...) -> Bool { parts.contains { text.lowercased().contains($0) } }
        // msmtp quotes a reply as `server message: 451 …`. A code that begins with 4 is temporary.
        let isFinal = !says("message: 4")
        let known = KnownRefusal.all.first { $0.phrases.contains { says($0) } }
        let cause: Cause =
            if let known { known.cause } else if exitCode == Self.loginExitCode {
                .password
            } else if exitCode == Self.configurationExitCode {
                .account
            } else if says("envelope from", "sender address", "smtp auth", "authenticat", "5.4.5")
                || says("sender unknown", "unknown sender", "sender rejected")
                || says("relaying", "relay access", "relay not", "to relay")
            {
                isFinal ? .sender : .unclear
            } else if exitCode == Self.noUserExitCode
                || isFinal && says(" 5.1.1", "no such user", "user unknown")
            {
                .address
            } else if exitCode == Self.dataExitCode
                || says("recipient address", "not accept the mail")
            {
                isFinal ? .refused : .deferred
            } else {
                .unclear
            }
        let quote = text.isEmpty ? "" : " (\(text.prefix(300)))"
        self.init(
            cause: cause, reason: "sendmail exited with \(exitCode)\(quote)", advice: known?.advice)
    }
}

/// An error reply of a well-known mail provider, with advice for the operator, because the reply
/// itself doesn't say what to do.
struct KnownRefusal {
    /// The reply matches if it contains one of these lower-case phrases.
    let phrases: [String]
    let cause: MailError.Cause
    let advice: String

    static let all = [
        KnownRefusal(
            phrases: ["basic authentication is"], cause: .account,
            advice: "Microsoft takes no password for SMTP from this account, even the right one. "
                + "Ask its administrator to allow basic authentication, or use another provider."),
        // The code 5.7.139 isn't among the phrases, because it covers other failed logins too.
        KnownRefusal(
            phrases: ["smtpclientauthentication is disabled", "security defaults"], cause: .account,
            advice: "Microsoft 365 blocks this login, even with the right password. The mailbox "
                + "needs \"Authenticated SMTP\", which security defaults rule out. Ask its "
                + "administrator, or use another provider."),
        KnownRefusal(
            phrases: ["sendasdenied", "5.7.60 "], cause: .sender,
            advice: "Send from the account's own address, or give it the permission \"Send As\" "
                + "in Microsoft 365."),
        KnownRefusal(
            phrases: ["application-specific password"], cause: .password,
            advice: "Google needs an app password, and not the account's own password."),
        // SendGrid and SMTP2GO.
        KnownRefusal(
            phrases: ["verified sender identity", "sender domain not verified"], cause: .sender,
            advice: "Verify the sender's address or domain in the mail provider's dashboard."),
        // Exim, as web hosts run it. It says this in its reply to a recipient.
        KnownRefusal(
            phrases: ["sender verify failed"], cause: .sender,
            advice: "Create a mailbox for the sender's address, or send from one that exists."),
        KnownRefusal(
            phrases: ["email address is not verified"], cause: .sender,
            advice: "Verify the sender in this region of Amazon SES, and leave the sandbox, which "
                + "only writes to verified addresses."),
    ]
}
