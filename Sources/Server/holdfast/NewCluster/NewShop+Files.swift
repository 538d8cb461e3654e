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
        if payments.isCompany {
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
