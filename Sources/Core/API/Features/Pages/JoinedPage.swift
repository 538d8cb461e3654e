import Primitives

/// A page with its styles and scripts inside it, so that a browser needs one round trip for all of
/// them. On a slow mobile network a round trip takes as long as 100 kB, and a browser learns of a
/// module only when it has the module that imports it.
struct JoinedPage {
    private(set) var html = ""
    /// The hashes of its scripts and styles, by the directive of the policy that must allow them.
    private(set) var hashes: [String: [String]] = [:]

    /// Replaces each `<link rel="stylesheet">` and `<script>` that has a line of its own. If a file
    /// can't be joined, its tag stays, and the browser loads it in the usual way.
    /// - Parameter read: gives the file at a path such as `buyer/app.js`.
    init?(at path: String, _ read: @escaping (String) -> String?) {
        guard let page = read(path) else { return nil }
        html = page.sourceLines.map { join($0, read) ?? String($0) }.joined(separator: "\n")
    }

    private mutating func join(_ line: Substring, _ read: @escaping (String) -> String?) -> String?
    {
        let parts = line.drop { $0 == " " }.split(separator: "\"/pages/")
        guard parts.count == 2 else { return nil }
        let path = String(parts[1].prefix { $0 != "\"" })
        return switch parts[0] {
        case #"<link rel="stylesheet" href="#: element("style", read(path))
        case "<script src=": element("script", read(path))
        case #"<script type="module" src="#:
            element("script", JoinedModules.script(of: path, read), attributes: #" type="module""#)
        default: nil
        }
    }

    private mutating func element(
        _ name: String, _ text: String?, attributes: String = ""
    ) -> String? {
        // HTML would end the element early, or change its text and with it the hash.
        guard let text, !["</\(name)", "<!--", "\r"].contains(where: text.includes) else {
            return nil
        }
        let hash = Base64.encode(SHA256.digest(Array(text.utf8)).bytes)
        hashes["\(name)-src", default: []].append("'sha256-\(hash)'")
        return "<\(name)\(attributes)>\(text)</\(name)>"
    }
}
