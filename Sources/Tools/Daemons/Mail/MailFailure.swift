import Inventory

/// Why `sendmail` didn't take a message.
struct MailFailure: Error {
    enum Cause {
        /// Every message would fail, whatever the password.
        case account
        /// The login has failed, and another password may work.
        case password
        /// The server's words blame the account. Some servers say the same about one recipient.
        case sender
        /// The server says that there is no such address.
        case address
        /// The server has refused this message for good, or for now, in other words. If it does
        /// that to every message, the account is to blame.
        case refused, deferred
        /// No answer came in time, so the server may have taken the message.
        case timeout
        /// Probably the server is away. Other messages will show that.
        case unclear
    }

    var cause = Cause.unclear
    /// Without any address or secret link.
    let reason: String
    /// What to do, if the refusal is a known one.
    var advice: String?

    static let hung = MailFailure(cause: .timeout, reason: "sendmail hung or crashed")
    /// EX_NOPERM of sysexits(3).
    static let loginExitCode: Int32 = 77

    var story: String { advice.map { "\($0) \(reason)" } ?? reason }

    /// Also goes by words that are too vague to give up a buyer's message for.
    var mayLackMailbox: Bool {
        cause == .address
            || [.refused, .deferred].contains(cause) && says("recipient address")
                && says("no such", "user unknown", "unknown user", "mailbox", "not exist", "unrout")
                && !says(" 5.7.", "temporar")
    }

    /// A name such as `jürgen@` needs SMTPUTF8 (RFC 6531), and has no other spelling. msmtp doesn't
    /// ask for it: versions 1.8.28 to 1.8.33 look only at the domain, and earlier ones lack it.
    func considering(_ recipient: EmailAddress) -> MailFailure {
        guard cause == .refused, !recipient.inHeader.allSatisfy(\.isASCII),
            says("recipient address", "5.6.7", "smtputf8")
        else { return self }
        return MailFailure(
            cause: .address, reason: reason,
            advice: "The address has letters beyond ASCII before its @, which many servers "
                + "refuse. Give the order another address.")
    }

    private func says(_ parts: String...) -> Bool {
        parts.contains { reason.lowercased().contains($0) }
    }
}

extension MailFailure {
    /// Judges by the codes of sysexits(3), and by the server's reply that msmtp quotes (RFC 5321
    /// §4.2, RFC 3463). Many servers refuse an account only when it names a recipient.
    init(exitCode: Int32, output: String) {
        // A spam filter may quote the link that it dislikes.
        let words = output.split(whereSeparator: \.isWhitespace).filter { word in
            !["@", "ord_", "wish_"].contains { word.contains($0) }
        }
        let text = words.joined(separator: " ")
        func says(_ parts: String...) -> Bool { parts.contains { text.lowercased().contains($0) } }
        let isFinal = !says("message: 4")
        let known = KnownRefusal.all.first { $0.signs.contains { says($0) } }
        let cause: Cause =
            if let known { known.cause } else if exitCode == Self.loginExitCode {
                .password
            } else if exitCode == 78 {
                .account
            } else if says("envelope from", "sender address", "smtp auth", "authenticat", "5.4.5")
                || says("sender unknown", "unknown sender", "sender rejected")
                || says("relaying", "relay access", "relay not", "to relay")
            {
                isFinal ? .sender : .unclear
            } else if exitCode == 67 || isFinal && says(" 5.1.1", "no such user", "user unknown") {
                .address
            } else if exitCode == 65 || says("recipient address", "not accept the mail") {
                isFinal ? .refused : .deferred
            } else {
                .unclear
            }
        let quote = text.isEmpty ? "" : " (\(text.prefix(300)))"
        self.init(
            cause: cause, reason: "sendmail exited with \(exitCode)\(quote)", advice: known?.advice)
    }
}
