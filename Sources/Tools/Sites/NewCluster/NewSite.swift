import CommandSupport
import HTTPProtocol
import SystemIO

/// Writes the nginx site for a cluster's public name, for `holdfast new-cluster --shop` or
/// `--domain`. That nginx is the *edge*: it ends TLS, caches, and passes requests to the nodes.
struct NewSite {
    typealias File = NewCluster.File

    private static let edgeFolder = "/usr/share/holdfast/cluster-configs/edge"

    let domain: String
    /// The addresses and networks of the shop's own servers (`--inside`). The edge doesn't limit
    /// them.
    let inside: [String]

    var url: String { "https://\(domain)" }

    /// Nil without `--shop` and `--domain`.
    init?(_ arguments: ParsedArguments) throws(CommandError) {
        inside = arguments.values("--inside")
        let option = arguments.value("--shop") == nil ? "--domain" : "--shop"
        guard let domain = arguments.value(option)?.lowercased() else {
            guard inside.isEmpty else { throw .misused("--inside needs --domain or --shop") }
            return nil
        }
        guard NewShop.isHostName(domain), domain.contains("."), !NewCluster.isAddress(domain) else {
            throw .misused("\(option) must be a domain such as tickets.example.org, not \(domain)")
        }
        if let text = inside.first(where: { IPNetwork($0) == nil || $0.hasSuffix("/0") }) {
            throw .misused(
                "--inside must be an address or a network such as 10.0.1.0/24, not \(text)")
        }
        self.domain = domain
    }

    /// The part of a folder for `holdfast-install` that sets up nginx.
    func files(for cluster: NewCluster) -> [File] {
        [
            File(path: "etc/nginx/sites-available/holdfast", text: site(for: cluster)),
            File(path: "etc/nginx/sites-available/holdfast-redirect", text: redirectSite),
            File(path: "domain", text: domain + "\n"),
        ]
    }

    /// What to type to start the edges of a cluster.
    func nextSteps(in directory: String) -> String {
        """
        To answer at \(url), install nginx on each EDGE_HOST, which can be a node's machine:
          scp -r \(directory)/edge root@EDGE_HOST:
          ssh root@EDGE_HOST holdfast-install edge --certificate FILE --certificate-key FILE

        """
    }

    private func upstream(for cluster: NewCluster) -> String {
        let addresses = cluster.nodes.map(\.address)
        if cluster.shop == nil {
            return """
                # The edge, written by `holdfast new-cluster`. See GoLive.md in the manual.
                # Every node twice: the second time for when all have just failed a request.
                \(EdgeFiles.upstream("holdfast", ofGroup: addresses))
                """
        }
        return """
            # The shop, written by `holdfast new-cluster`. See OneMachine.md in the manual.
            upstream holdfast {
                server \(addresses[0]) max_fails=0;
                keepalive 64;
            }

            """
    }

    private func site(for cluster: NewCluster) -> String {
        let webhooks = """

                # The payment program's other calls are only for the node.
                location = /webhooks { proxy_pass http://127.0.0.1:\(cluster.paymentPort); }

            """
        return """
            \(upstream(for: cluster))
            # Your shop's servers have no limits, and reach every path. Loopback isn't listed, so
            # that a tunnel that ends here can't publish the cluster's own calls.
            geo $holdfast_inside {
                default 0;
            \(inside.map { "    \($0) 1;\n" }.joined())}

            include \(Self.edgeFolder)/cache.conf;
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
            \(cluster.hasPaymentProgramAtEdge ? webhooks : "")}

            """
    }

    /// The site on port 80. It is separate, because certbot needs it before there is a certificate.
    private var redirectSite: String {
        """
        # Written by `holdfast new-cluster`. Answers certbot's challenges, and leads to HTTPS.
        server {
            listen 80;
            listen [::]:80;
            server_name \(domain);
            # The default format has whole URLs, which may contain the id of an order.
            access_log off;
            location /.well-known/acme-challenge/ { root /var/www/holdfast; }
            location / { return 308 \(url)$request_uri; }
        }

        """
    }
}
