import HTTPProtocol

// Protection against cross-site request forgery. In open sales, requests need no key, so any
// website could make its visitors' browsers hold seats. Browsers send a body of type JSON to
// another origin only if the server agrees, which this API does not (Fetch Standard,
// "CORS-safelisted request-header"). So browsers must send this type.

extension RequestHead {
    /// Whether a page's script made the request. It can't follow a redirect to a node whose address
    /// the page doesn't know. Other programs send none of these headers.
    var isByPage: Bool {
        fields.first("origin") != nil
            || fields.text("sec-fetch-mode").map { $0 != "navigate" } ?? false
    }

    /// Whether a page of another origin made the request. Other programs send none of these
    /// headers.
    func isCrossOrigin(_ configuration: APIConfiguration) -> Bool {
        // Set by the browser, never by a page, and correct even if a proxy changes `Host`.
        switch fields.text("sec-fetch-site") {
        case "same-origin", "none": return false
        case "same-site", "cross-site": return true
        default: break
        }
        guard let origin = fields.text("origin") else { return false }
        // An opaque origin is `null`.
        guard let page = HTTPURL(origin) else { return true }
        let hosts = (fields.values("host") + fields.values("x-forwarded-host")).flatMap { value in
            String(decoding: value, as: UTF8.self).split(separator: ",").compactMap { host in
                HTTPURL("\(page.scheme)://\(host.drop { $0 == " " })")
            }
        }
        let own = configuration.members.compactMap { HTTPURL($0.httpURL) }
        return !(hosts + own).contains { $0.isOnSameServer(as: page) }
    }
}

extension HTTPURL {
    fileprivate func isOnSameServer(as other: HTTPURL) -> Bool {
        port == other.port && host.lowercased() == other.host.lowercased()
    }
}
