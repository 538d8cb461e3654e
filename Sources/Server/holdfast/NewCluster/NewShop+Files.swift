extension NewShop {
    typealias File = NewCluster.File

    private static let edgeFolder = "/usr/share/holdfast/cluster-configs/edge"

    /// Everything for the shop's machine. `holdfast-install` copies the folder `etc` to `/etc`.
    func files(for cluster: NewCluster) -> [File] {
        let ofAllMachines = (cluster.files + cluster.backupFiles).map {
            File(path: "etc" + $0.path.drop { $0 != "/" }, text: $0.text)
        }
        return ofAllMachines + mailFiles(for: cluster) + [
            File(path: "etc/nginx/sites-available/holdfast", text: site(for: cluster)),
            File(path: "etc/nginx/sites-available/holdfast-redirect", text: redirectSite),
            File(path: "domain", text: domain + "\n"),
        ]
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
            domain \(domain)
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

    private func site(for cluster: NewCluster) -> String {
        let node = cluster.nodes[0]
        let webhooks = """

                # The payment program's other calls are only for the node.
                location = /webhooks { proxy_pass http://127.0.0.1:\(cluster.paymentPort); }

            """
        return """
            # The shop, written by `holdfast new-cluster`. See OneMachine.md in the manual.
            upstream holdfast {
                server \(node.host):\(node.port) max_fails=0;
                keepalive 64;
            }
            include \(Self.edgeFolder)/one-machine.conf;
            include \(Self.edgeFolder)/holdfast-http.conf;

            server {
                listen 127.0.0.1:8180;
                include \(Self.edgeFolder)/holdfast-compressor.conf;
            }

            server {
                listen 443 ssl http2;
                listen [::]:443 ssl http2;
                server_name \(domain);
                # `holdfast-install` links these to certbot's files, or to your own.
                ssl_certificate /etc/nginx/holdfast-certificate.pem;
                ssl_certificate_key /etc/nginx/holdfast-certificate-key.pem;
                access_log /var/log/nginx/holdfast.log holdfast;
                include \(Self.edgeFolder)/holdfast-pages.conf;
                include \(Self.edgeFolder)/holdfast-server.conf;
            \(cluster.payments.isCompany ? webhooks : "")}

            """
    }

    /// A site of its own, because certbot needs it before there is a certificate.
    private var redirectSite: String {
        """
        # Written by `holdfast new-cluster`. Answers certbot's challenges, and leads to HTTPS.
        server {
            listen 80;
            listen [::]:80;
            server_name \(domain);
            location /.well-known/acme-challenge/ { root /var/www/holdfast; }
            location / { return 308 \(url)$request_uri; }
        }

        """
    }
}
