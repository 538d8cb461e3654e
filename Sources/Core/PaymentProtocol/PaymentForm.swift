package import HTTPProtocol

/// The answer to `GET /v1/form`: what a page needs to show the provider's own payment form. Nodes
/// pass `members` on to buyers unchanged, and allow the form's sources in their pages'
/// `Content-Security-Policy` header.
package struct PaymentForm: Hashable, Sendable {
    /// The form's settings, such as `provider`, `script` and `publishable_key`. They contain no
    /// secrets.
    package var members: [JSONValue.Member]
    /// The form's scripts, frames and calls come from these origins. Each belongs to a directive of
    /// a content security policy, such as `script-src`.
    package var sources: [Source]

    /// A directive of the policy and the origins that it must allow.
    package struct Source: Hashable, Sendable {
        package var directive: String
        package var origins: [String]
        package init(_ directive: String, _ origins: [String]) {
            self.directive = directive
            self.origins = origins
        }

        /// Allows `style` attributes. This is the only source that names no origin.
        package static let styleAttributes = Source("style-src-attr", ["'unsafe-inline'"])
    }

    package init(members: [JSONValue.Member], sources: [Source]) {
        self.members = members
        self.sources = sources
    }

    /// Writes the members that the initialiser below reads.
    package func writeForm(to object: inout JSONObjectWriter) {
        for member in members { object.field(key: member.key, member.value) }
        object.object("sources") { list in
            for source in sources {
                let origins = source.origins.map { JSONValue.string($0) }
                list.field(key: source.directive, JSONValue.array(origins))
            }
        }
    }

    /// Parses the answer. Returns nil unless it is an object with a `provider`. Malformed origins
    /// are left out, because they would end up in a header.
    package init?(_ value: JSONValue) {
        guard case .object(let members) = value, value["provider"]?.text != nil else { return nil }
        self.members = members.filter { $0.key != "sources" }
        sources = []
        guard case .object(let directives)? = value["sources"] else { return }
        sources = directives.compactMap { directive in
            if directive.key == Source.styleAttributes.directive { return .styleAttributes }
            guard Self.directives.contains(directive.key),
                case .array(let origins) = directive.value
            else { return nil }
            return Source(directive.key, origins.compactMap(\.text).filter(Self.isOrigin))
        }
    }

    private static let directives = [
        "script-src", "frame-src", "connect-src", "img-src", "style-src", "form-action",
    ]

    /// Whether the text looks like `https://*.stripe.com` or `http://127.0.0.1:8901`.
    private static func isOrigin(_ text: String) -> Bool {
        (text.hasPrefix("https://") || text.hasPrefix("http://"))
            && text.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "*"), UInt8(ascii: "."),
                    UInt8(ascii: "-"), UInt8(ascii: ":"), UInt8(ascii: "/"), UInt8(ascii: "["),
                    UInt8(ascii: "]"):
                    true
                default: false
                }
            }
    }
}
