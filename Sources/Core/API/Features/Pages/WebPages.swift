package import HTTPProtocol
import NodeCore
package import PaymentProtocol
import Primitives

/// Serves the web pages for buyers, organizers, the door and operators, whose files are built into
/// the program. They use only the public API. Their Content Security Policy allows nothing from
/// elsewhere except pictures, and the provider's payment form if buyers pay with one.
package struct WebPages: Sendable {
    fileprivate struct Page {
        var bytes: [UInt8]
        var type: HTTPHeaderValue
        var tag: EntityTag?
    }

    /// By path below `/pages`.
    private let pages: [String: Page]
    /// The script with the URLs of all nodes. If monitoring needs an API key, only callers with
    /// such a key get it. The Content Security Policy is public, so it can't name the nodes then.
    /// Instead, it lets the operator's page call any host, and the page restricts itself to the
    /// nodes once it has the list.
    private let nodeListScript: Page
    /// The URLs of the nodes that all pages may call. Empty if monitoring needs a key.
    private let publicNodeURLs: [String]
    /// Hashes of the buyer page's inline content, by the policy directive that must allow it.
    private let buyerHashes: [String: [String]]
    private let policy: HTTPHeaderValue
    private let operatorPolicy: HTTPHeaderValue
    private let framePolicy: HTTPHeaderValue
    private let configuration: APIConfiguration
    /// Nil until the payment program has sent it.
    package var paymentForm: PaymentForm?

    private static let nodeListPath = "common/nodes.js"
    private static let settingsPath = "common/settings.js"
    fileprivate static let operatorPath = "operator/index.html"
    fileprivate static let buyerPath = "buyer/index.html"
    /// The script that defines `<holdfast-seats>` in a shop's page, and the map that it frames.
    private static let embedPath = "buyer/embed.js"
    private static let framePath = "buyer/frame.html"

    /// - Parameter files: their paths, such as `buyer/index.html`, and their contents.
    package init(
        _ files: [(path: String, bytes: [UInt8])], _ configuration: APIConfiguration,
        _ paymentForm: PaymentForm? = nil
    ) {
        self.configuration = configuration
        self.paymentForm = paymentForm
        // If monitoring needs no key, everybody may know the nodes' URLs.
        let isOpen = configuration.openMonitoring
        let urls = configuration.members.map(\.httpURL)
        nodeListScript = Self.list(urls)
        var pages = Dictionary(
            files.map { ($0.path, Page($0.bytes, $0.path)) }, uniquingKeysWith: { $1 })
        pages[Self.nodeListPath] = isOpen ? nodeListScript : Self.list([])
        let settings = """
            export const isOpenSale = \(configuration.openSales);
            export const areReadsOpen = \(configuration.openReads);
            export const sendsMail = \(configuration.sendsMail);
            """
        pages[Self.settingsPath] = Page(Array(settings.utf8), Self.settingsPath)
        buyerHashes = Self.join(Self.buyerPath, in: &pages)
        // The origins that may show the seat map in a frame.
        let shops =
            configuration.isDev
            ? WebOrigin.localHosts.flatMap { ["http://\($0):*", "https://\($0):*"] }
            : configuration.corsOrigins.compactMap(\.policySource)
        let frameHashes = shops.isEmpty ? [:] : Self.join(Self.framePath, in: &pages)
        self.pages = pages
        publicNodeURLs = isOpen ? urls : []
        policy = Self.policy(calling: publicNodeURLs)
        operatorPolicy = isOpen ? policy : Self.policy(calling: ["http:", "https:"])
        framePolicy = Self.policy(calling: publicNodeURLs, hashes: frameHashes, framedBy: shops)
    }

    /// Puts a page's scripts and styles into it, and returns their hashes.
    private static func join(_ path: String, in pages: inout [String: Page]) -> [String: [String]] {
        let joined = JoinedPage(at: path) { [pages] part in
            pages[part].map { String(decoding: $0.bytes, as: UTF8.self) }
        }
        guard let joined else { return [:] }
        pages[path] = Page(Array(joined.html.utf8), path)
        return joined.hashes
    }

    private static func list(_ nodes: [String]) -> Page {
        var bytes = Array("export const nodes = ".utf8)
        JSONValue.array(nodes.map { .string($0) }).appendJSON(to: &bytes)
        return Page(bytes, nodeListPath)
    }

    /// Builds a Content Security Policy.
    /// - Parameter form: the provider's payment form, whose scripts, frames and calls are allowed,
    ///   too.
    private static func policy(
        calling others: [String], _ form: PaymentForm? = nil, hashes: [String: [String]] = [:],
        framedBy shops: [String] = []
    ) -> HTTPHeaderValue {
        let own: [(directive: String, origins: [String])] = [
            ("script-src", ["'self'"]), ("style-src", ["'self'"]),
            ("img-src", ["'self'", "data:", "https:"]),
            ("connect-src", ["'self'"] + others), ("frame-src", []), ("style-src-attr", []),
        ]
        let sources = own.map { directive, origins in
            let more = form?.sources.first { $0.directive == directive }?.origins ?? []
            let inline = hashes[directive] ?? []
            return ([directive] + origins + inline + more).joined(separator: " ")
        }
        // Leave out a directive without sources, so that a more general one applies.
        .filter { $0.contains(" ") }
        let targets = form?.sources.first { $0.directive == "form-action" }?.origins ?? ["'none'"]
        let ancestors = shops.isEmpty ? "'none'" : shops.joined(separator: " ")
        return HTTPHeaderValue(
            "default-src 'none'; \(sources.joined(separator: "; ")); base-uri 'none'; "
                + "form-action \(targets.joined(separator: " ")); frame-ancestors \(ancestors)")
            ?? "default-src 'none'"
    }

    private func policy(of path: String) -> HTTPHeaderValue {
        switch path {
        case Self.operatorPath: operatorPolicy
        case Self.framePath: framePolicy
        case Self.buyerPath: Self.policy(calling: publicNodeURLs, paymentForm, hashes: buyerHashes)
        default: policy
        }
    }

    /// Whether buyers pay with the provider's own form.
    private var hasForm: Bool { paymentForm.map { !$0.sources.isEmpty } ?? false }

    /// The answer to a request for a page, for one of its parts, or for the payment form.
    package func response(to incoming: Incoming) -> HTTPResponse {
        if incoming.endpoint == .readPaymentForm { return formResponse(to: incoming) }
        let path = incoming.pagePath
        let getsNodeList = path == Self.nodeListPath && mayKnowNodes(incoming)
        guard let page = getsNodeList ? nodeListScript : pages[path] else {
            return incoming.problemResponse(Problem(.notFound, "There is nothing at this path."))
        }
        let isUnchanged =
            page.tag?.matches(ifNoneMatch: incoming.head.fields.values("if-none-match")) ?? false
        return incoming.response(isUnchanged ? .notModified : .ok, isUnchanged ? [] : page.bytes) {
            headers in
            if !isUnchanged { headers.add("Content-Type", page.type) }
            if let tag = page.tag { headers.add("ETag", tag.headerValue) }
            // Browsers must always revalidate, because all files must be from the same version.
            headers.add("Cache-Control", "no-cache")
            headers.add("Content-Security-Policy", policy(of: path))
            headers.add("X-Content-Type-Options", "nosniff")
            if path == Self.embedPath, !configuration.isDev {
                embedSharing(incoming).addSharingHeaders(to: &headers)
            }
            // Otherwise a service worker could only serve pages in its own folder.
            if path.starts(with: "door/") { headers.add("Service-Worker-Allowed", "/door") }
            if path == "buyer/worker.js" { headers.add("Service-Worker-Allowed", "/") }
            // The buyer's page gets looser policies if it has a provider's form. Some providers
            // accept payments only from websites that they know, so they need a referrer. Some
            // forms open the bank's page in another window, and wait for its result.
            let isIsolated = path != Self.buyerPath || !hasForm
            headers.add("Referrer-Policy", isIsolated ? "no-referrer" : "strict-origin")
            headers.add(
                "Cross-Origin-Opener-Policy",
                isIsolated ? "same-origin" : "same-origin-allow-popups")
        }
    }

    /// Browsers need permission to load a script from another origin as a module.
    private func embedSharing(_ incoming: Incoming) -> OriginSharing {
        guard let origin = incoming.head.fields.text("origin"),
            configuration.corsOrigins.contains(where: { $0.text == origin }),
            let value = HTTPHeaderValue(origin)
        else { return .refused }
        return .allowed(value)
    }

    private func formResponse(to incoming: Incoming) -> HTTPResponse {
        guard let paymentForm else {
            return incoming.problemResponse(
                Problem(.notReady, "The payment program has not reported its payment form yet.")
                    .with(.retryAfter(seconds: 1)))
        }
        return incoming.json(.ok, .paymentForm, paymentForm.members) { headers in
            let isPublic = configuration.openSales
            headers.add("Cache-Control", isPublic ? "public, max-age=60" : "private, max-age=60")
        }
    }

    /// Whether the request has a key for monitoring the whole cluster, not an organization's key.
    private func mayKnowNodes(_ incoming: Incoming) -> Bool {
        guard let text = incoming.head.fields.first("authorization")?.bearerToken else {
            return false
        }
        let role = incoming.role ?? configuration.key(text: text)?.role
        return incoming.organization == nil && role?.permits(.monitoring) == true
    }
}

extension WebPages.Page {
    fileprivate init(_ bytes: [UInt8], _ path: String) {
        self.init(
            bytes: bytes, type: Self.type(of: path),
            tag: EntityTag(Hex.encode(SHA256.digest(bytes).high)))
    }

    private static func type(of path: String) -> HTTPHeaderValue {
        switch path.split(separator: ".").last {
        case "html": "text/html; charset=utf-8"
        case "css": "text/css; charset=utf-8"
        case "js": "text/javascript; charset=utf-8"
        case "svg": "image/svg+xml"
        case "txt": "text/plain; charset=utf-8"
        default: "application/octet-stream"
        }
    }
}

extension WebOrigin {
    /// Nil if a security policy would read more into the text than this one origin.
    fileprivate var policySource: String? {
        text.contains(where: { "*;,'".contains($0) }) ? nil : text
    }
}

extension Incoming {
    /// The requested file.
    fileprivate var pagePath: String {
        switch endpoint {
        case .readBuyerPage: WebPages.buyerPath
        case .readOperatorPage: WebPages.operatorPath
        case .readOrganizerPage: "organizer/index.html"
        case .readDoorPage: "door/index.html"
        default: parameter
        }
    }
}

extension RouteGroup {
    /// The routes that serve the built-in web pages. `WebPages` answers them.
    static let pages = RouteGroup(
        routes: [
            Route(
                .readBuyerPage, .get, "/", for: .open, "Load the page for buyers",
                [.largeResponse, .hasETag], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readOperatorPage, .get, "/operate", for: .open, "Load the page for operators",
                [.hasETag], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readOrganizerPage, .get, "/organize", for: .open, "Load the page for organizers",
                [.hasETag], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readDoorPage, .get, "/door", for: .open, "Load the page that scans tickets",
                [.hasETag], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readPageFile, .get, "/pages/{folder}/{file}",
                [.text().withExample("buyer"), .text().withExample("app.js")], for: .open,
                "Load a part of these pages", [.largeResponse, .hasETag],
                answers: [.other("text/javascript").or("text/css")]
            ) { _, _ in .page },
            // The posted body is ignored: the buyer's page remembers its purchase, and the provider
            // is asked for the result.
            Route(
                .returnFromPayment, .post, "/payments/window/return", for: .open,
                "Lead a buyer from the provider's page back to the page for buyers", [.anyNode],
                answers: [DescribedAnswer(status: .seeOther, contents: [])]
            ) { request, _ in
                .respond(
                    request.incoming.response(.seeOther) { $0.add("Location", "/?payment_intent") })
            },
        ],
        documents: [])
}
