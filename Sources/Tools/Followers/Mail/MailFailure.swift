/// Why `sendmail` didn't take a message.
struct MailFailure: Error {
    enum Cause {
        /// Every message would fail, as with a wrong password.
        case account
        /// The server will never take this address.
        case address
        /// The server can't take this address now.
        case mailbox
        /// Either the account or the message. Other messages will show which.
        case unclear
    }

    var cause = Cause.unclear
    /// Without any address.
    let reason: String
}

extension MailFailure {
    /// Judges by the codes of sysexits(3). msmtp has one code for every refusal of an envelope, so
    /// the server's reply decides there (RFC 5321 §4.2, RFC 3463).
    init(exitCode: Int32, output: String) {
        let words = output.split(whereSeparator: \.isWhitespace).filter { !$0.contains("@") }
        let text = words.joined(separator: " ")
        func says(_ parts: String...) -> Bool { parts.contains { text.lowercased().contains($0) } }
        let cause: Cause =
            switch exitCode {
            case 77, 78: .account
            case 65 where says("envelope from"): .account
            case 65
            where says(" 5.7.", " 5.4.5", " 4.7.", " 530", " 421", "relaying", "relay access"):
                .unclear
            case 65 where says("message: 4"): .mailbox
            case 65, 67: .address
            default: .unclear
            }
        let quote = text.isEmpty ? "" : " (\(text.prefix(300)))"
        self.init(cause: cause, reason: "sendmail exited with \(exitCode)\(quote)")
    }
}
