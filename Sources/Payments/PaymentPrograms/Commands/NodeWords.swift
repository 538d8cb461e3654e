package import HTTPConnections
package import Primitives
package import SystemIO

extension ParsedArguments {
    /// Parses and resolves a repeatable option's URLs.
    /// - Parameter path: appended to each URL.
    package func webhookURLs(
        _ option: String, path: String = ""
    ) throws(UsageError) -> [ServerURL] {
        try values(option).map { text throws(UsageError) in
            let base = path.isEmpty ? text : text.withoutTrailingSlashes
            guard let url = ServerURL(base + path) else {
                throw UsageError(
                    "\(option): \(text): not an http(s) URL whose host can be resolved")
            }
            return url
        }
    }
}

/// Reads a secret that is shared with the nodes, in the same way as they do.
package func readSecret(_ path: String) throws -> SavedSecret {
    let secret = SavedSecret(file: try readFile(path))
    guard 1...4_096 ~= secret.bytes.count else {
        throw UsageError("\(path) must contain 1 to 4096 bytes")
    }
    return secret
}
