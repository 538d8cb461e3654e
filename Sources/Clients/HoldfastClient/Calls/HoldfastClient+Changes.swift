public import Foundation
import Primitives

/// Why a request isn't accepted as a webhook.
public enum InvalidWebhook: Error, Hashable, Sendable {
    /// Your own secret isn't `whsec_` and at least 24 bytes in Base64.
    case secret
    /// No signature matches the body.
    case signature
    /// The timestamp is too far from this machine's clock.
    case timestamp
}

extension HoldfastClient {
    private static let webhookAgeSecondsMax = 300.0

    /// Reads the next page of changes, such as sales and refunds, from all groups.
    ///
    /// If nothing has changed, the call waits a second for each group, and returns an empty page.
    /// - Parameter cursor: the previous page's `next`, `latest` to skip all earlier changes, or an
    ///   empty string to begin with the oldest change.
    public func changes(after cursor: String = "") async throws -> ChangePage {
        // Each group has its own cursor, and the caller's cursor joins them with dots.
        let isLatest = cursor == "latest"
        var cursors = isLatest ? [] : cursor.components(separatedBy: ".")
        var changes: [Change] = []
        _ = try await inEachGroup { group in
            let index = group ?? 0
            while cursors.count <= index { cursors.append("") }
            let wait = changes.isEmpty && !isLatest ? "1" : "0"
            let query = ["after": isLatest ? cursor : cursors[index], "wait_seconds": wait]
            let call = Call("GET", ["changes"], query: query).to(group: group)
            let page: ChangePage = try await document(call)
            // Gives each change a joined cursor, so that a caller can continue after any change.
            for var change in page.changes {
                cursors[index] = change.cursor
                change.cursor = cursors.joined(separator: ".")
                changes.append(change)
            }
            cursors[index] = page.next
        }
        return ChangePage(changes: changes, next: cursors.joined(separator: "."))
    }

    /// Checks a request from `holdfast webhooks`, and throws ``InvalidWebhook`` if it isn't one.
    /// - Parameters:
    ///   - secret: one or more secrets, each on its own line.
    ///   - body: exactly as it arrived.
    /// - Returns: the change, and an id that stays the same if the change arrives again.
    public static func verifyWebhook(
        secret: String, body: Data, headers: [String: String], now: Date = .now
    ) throws -> (id: String, change: Change) {
        struct Message: Decodable { let data: Change }
        func header(_ name: String) -> String {
            headers.first { $0.key.lowercased() == "webhook-\(name)" }?.value ?? ""
        }
        let secrets = secret.components(separatedBy: aroundSecrets).filter { !$0.isEmpty }
        let keys = secrets.filter { $0.hasPrefix("whsec_") }.compactMap {
            Base64.decode($0.trimmingPrefix("whsec_").utf8)
        }.filter { $0.count >= 24 }
        guard !keys.isEmpty, keys.count == secrets.count else { throw InvalidWebhook.secret }
        let content = Array("\(header("id")).\(header("timestamp")).".utf8) + Array(body)
        let given = header("signature").split(separator: " ").map { Array($0.utf8) }
        let isSigned = keys.contains { key in
            let right = "v1,\(Base64.encode(HMACSHA256.authenticate(content, key: key)))"
            return given.contains { constantTimeEqual($0, Array(right.utf8)) }
        }
        guard isSigned else { throw InvalidWebhook.signature }
        guard let sentAt = TimeInterval(header("timestamp")),
            abs(now.timeIntervalSince1970 - sentAt) <= webhookAgeSecondsMax
        else { throw InvalidWebhook.timestamp }
        return (header("id"), try (decoded(body) as Message).data)
    }
}
