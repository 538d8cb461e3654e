/// Why `sendmail` didn't take a message.
struct MailFailure: Error {
    enum Cause {
        /// Every message would fail, as with a wrong password.
        case account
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
    /// Without any address.
    let reason: String
}

extension MailFailure {
    /// Judges by the codes of sysexits(3), and by the server's reply that msmtp quotes (RFC 5321
    /// §4.2, RFC 3463). Many servers refuse an account only when it names a recipient.
    init(exitCode: Int32, output: String) {
        let words = output.split(whereSeparator: \.isWhitespace).filter { !$0.contains("@") }
        let text = words.joined(separator: " ")
        func says(_ parts: String...) -> Bool { parts.contains { text.lowercased().contains($0) } }
        let isFinal = !says("message: 4")
        let cause: Cause =
            if [77, 78].contains(exitCode) {
                .account
            } else if says("envelope from", "sender address", "smtp auth", "authenticat", "5.4.5")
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
        self.init(cause: cause, reason: "sendmail exited with \(exitCode)\(quote)")
    }
}
