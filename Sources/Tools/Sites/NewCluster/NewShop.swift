import CommandSupport
import HTTPProtocol
import SystemIO

/// What `holdfast new-cluster --shop` adds to a cluster of one node: a public name, and mail.
struct NewShop {
    /// An account at a mail provider.
    struct MailServer {
        var user: String?
        var host: String
        var port: UInt16

        /// Parses `[USER@]HOST[:PORT]`. The user is often an email address itself.
        init?(_ text: String) {
            let server = text.split(separator: "@", omittingEmptySubsequences: false).last ?? ""
            let hasPort = server.contains(":")
            guard let url = HTTPURL("http://\(server)\(hasPort ? "" : ":587")"),
                NewShop.isHostName(url.host), NewShop.isSafeInQuotes(text), !text.hasPrefix("@"),
                !text.contains(" "), !server.contains(where: "/?".contains)
            else { return nil }
            user = server.count == text.count ? nil : String(text.dropLast(server.count + 1))
            (host, port) = (url.host, url.port)
        }

        /// Whether to use TLS. Only a server on this machine that needs no password is used without
        /// it.
        var needsTLS: Bool { user != nil || !["localhost", "127.0.0.1"].contains(host) }
    }

    let site: NewSite
    let mailServer: MailServer?
    /// The `From` of messages, with or without a name.
    let sender: String

    var url: String { site.url }

    /// The sender's address without the name.
    var senderAddress: Substring {
        sender.hasSuffix(">") ? sender.drop { $0 != "<" }.dropFirst().dropLast() : sender[...]
    }

    /// Nil without `--shop`.
    init?(_ arguments: ParsedArguments, site: NewSite?) throws(CommandError) {
        let smtp = arguments.value("--smtp")
        let from = arguments.value("--from")
        guard smtp != nil || from == nil else { throw .misused("--from needs --smtp") }
        guard let site, arguments.value("--shop") != nil else {
            guard smtp == nil else { throw .misused("--smtp needs --shop") }
            return nil
        }
        self.site = site
        mailServer = smtp.flatMap(MailServer.init)
        if let smtp, mailServer == nil {
            throw .misused("--smtp must be USER@HOST, USER@HOST:PORT or HOST:PORT, not \(smtp)")
        }
        sender = from ?? "tickets@\(site.domain)"
        let parts = senderAddress.split(separator: "@", omittingEmptySubsequences: false)
        guard Self.isSafeInQuotes(sender), parts.count == 2, !parts[0].isEmpty,
            !parts[0].contains(where: " <>".contains), Self.isHostName(parts[1])
        else {
            throw .misused(
                "--from must be an address or 'Name <address>', without \", \\, $ or `")
        }
    }

    static func isHostName(_ text: some StringProtocol) -> Bool {
        text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { label in
            !label.isEmpty && label.first != "-"
                && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
        }
    }

    /// Whether systemd and shells read the text unchanged between double quotes.
    static func isSafeInQuotes(_ text: String) -> Bool {
        text.utf8.allSatisfy { $0 >= 0x20 && !"\"$`\\".utf8.contains($0) }
    }
}

extension NewShop {
    typealias File = NewCluster.File

    /// Everything for the shop's machine. `holdfast-install` copies the folder `etc` to `/etc`.
    func files(for cluster: NewCluster) -> [File] {
        let ofAllMachines = (cluster.files + cluster.daemonFiles).map {
            File(path: "etc" + $0.path.drop { $0 != "/" }, text: $0.text)
        }
        return ofAllMachines + mailFiles(for: cluster) + site.files(for: cluster)
    }

    func nextSteps(in directory: String, payments: NewCluster.Payments) -> String {
        var text = "To open the shop at \(url), run as root:\n  holdfast-install \(directory)\n"
        if payments.isRealProvider {
            text += "It asks for the secret of the provider's webhook for \(url)/webhooks.\n"
        }
        return text + (mailServer == nil ? "Buyers get no mail, because --smtp is missing.\n" : "")
    }

    private func mailFiles(for cluster: NewCluster) -> [File] {
        guard let server = mailServer else { return [] }
        let settings = """
            # Arguments of `holdfast mail`; see `holdfast mail --help`.
            ARGUMENTS="--url \(cluster.nodes[0].url) --sendmail /usr/bin/msmtp --shop-url \(url) \
            --per-minute 30 --from \\"\(sender)\\""

            """
        let login = server.user.map {
            "auth on\nuser \($0)\npasswordeval cat /etc/holdfast-mail/password\n"
        }
        // Port 465 speaks TLS from the first byte (RFC 8314).
        let account = """
            # The account at your mail provider; see `man msmtp`.
            account default
            host \(server.host)
            port \(server.port)
            domain \(site.domain)
            from \(senderAddress)
            tls \(server.needsTLS ? "on" : "off")
            tls_starttls \(server.port == 465 ? "off" : "on")
            \(login ?? "")
            """
        return [
            File(path: "etc/holdfast-mail/settings", text: settings),
            File(path: "etc/holdfast-mail/msmtprc", text: account),
            File(path: "etc/holdfast-mail/key", text: cluster.mailKey + "\n"),
        ]
    }
}
