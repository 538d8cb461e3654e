import CommandSupport
import HTTPProtocol
import Primitives

/// An answer of `GET /changes`, as messages for the receiver.
struct WebhookPage {
    struct Message {
        let id: String
        let type: String
        let body: [UInt8]
        /// Where to continue once the receiver has accepted the message.
        var cursor: String
    }

    private(set) var messages: [Message] = []
    let next: String

    /// Nil if the document is not such an answer.
    init?(_ document: JSONValue?) {
        guard let next = document?["next"]?.text, case .array(let changes)? = document?["data"]
        else { return nil }
        self.next = next
        for change in changes {
            guard let message = Message(change) else { return nil }
            messages.append(message)
        }
        // Only `next` records that the last entry has no more changes. The change's own cursor
        // would get a 410 once that entry is forgotten, although nothing was missed.
        if !messages.isEmpty { messages[messages.count - 1].cursor = next }
    }
}

extension WebhookPage.Message {
    fileprivate init?(_ change: JSONValue) {
        guard let cursor = change["cursor"]?.text, let type = change["type"]?.text,
            let at = change["at"]?.text
        else { return nil }
        // A restore gives the same change another history, so the id must not depend on that part
        // of the cursor (`FeedCursor`). It also reuses positions, so the id depends on the time and
        // the subject. The rest of a change is unsuitable, because it shows the current state.
        var position = Base32.decode(cursor.utf8) ?? Array(cursor.utf8)
        if position.count == 18, position[0] == 4 { position.removeSubrange(1...4) }
        let subject = (change["order"]?["order_id"] ?? change["event"]?["event_id"])?.text ?? ""
        let digest = SHA256.digest(position + " \(at) \(type) \(subject)".utf8).bytes
        let body = jsonBody { payload in
            payload.field("type", type)
            payload.field("timestamp", at)
            payload.field("data", change)
        }
        self.init(
            id: "msg_\(Hex.encode(Array(digest.prefix(16))))", type: type, body: body,
            cursor: cursor)
    }
}
