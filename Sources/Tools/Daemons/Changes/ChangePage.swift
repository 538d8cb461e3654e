import CommandSupport
import HTTPProtocol
import Primitives

/// One page of `GET /changes`, the feed of changes to orders and events. The mail and webhook
/// daemons read it.
struct ChangePage {
    struct Change {
        /// The same whenever and wherever the change is read.
        let id: String
        /// A text and a JSON tree, because webhooks pass on even what this version doesn't know.
        let type: String
        let document: JSONValue
        let at: WallTime?
        /// The ids that tie this change to others: its order, the orders before and after it in an
        /// exchange, and its payments. The payments link a longer chain of exchanges, because all
        /// its orders show the first one's payments. Empty if the change isn't about an order.
        let relatedIDs: [String]
        /// Where to continue once the change is dealt with.
        var cursor: String

        fileprivate init(id: String, type: String, document: JSONValue, cursor: String) {
            self.id = id
            self.type = type
            self.document = document
            self.cursor = cursor
            at = document.time("at")
            guard let order = document["order"], order["order_id"]?.text != nil else {
                relatedIDs = []
                return
            }
            let orders = [
                order["order_id"], order["moved_to"], order["exchange"]?["order_id"],
                document["moved_to"], document["refunded_order_id"],
            ]
            let payments = order.list("payments").map { $0["payment_id"] }
            relatedIDs = (orders + payments).compactMap { $0?.text }
        }
    }

    private(set) var changes: [Change] = []
    let next: String

    /// Nil if the document is not such an answer.
    init?(_ document: JSONValue?) {
        guard let next = document?["next"]?.text, case .array(let list)? = document?["data"]
        else { return nil }
        self.next = next
        for document in list {
            guard let change = Change(document) else { return nil }
            changes.append(change)
        }
        // The last change gets the page's cursor, because only `next` records that the last log
        // entry has no more changes. The change's own cursor would get a 410 once that entry is
        // forgotten, although nothing was missed.
        if !changes.isEmpty { changes[changes.count - 1].cursor = next }
    }
}

extension ChangePage.Change {
    /// Tells a receiver that it has changes that the cluster has lost.
    /// - Parameter cursor: the cursor of the restored moment. It differs for each restore, so each
    ///   restore's message has its own id.
    static func restore(to cursor: String, at now: WallTime) -> Self {
        let type = "cluster.restored"
        let fields = [("cursor", cursor), ("at", now.text), ("type", type)]
        return Self(
            id: "msg_\(Hex.encode(SHA256.first128(Array(cursor.utf8))))", type: type,
            document: .object(fields.map { JSONValue.Member($0, .string($1)) }), cursor: cursor)
    }

    fileprivate init?(_ change: JSONValue) {
        guard let cursor = change["cursor"]?.text, let type = change["type"]?.text,
            let at = change["at"]?.text
        else { return nil }
        // The id is a hash of the change's position, time, type and subject. Bytes 1 to 4 of the
        // cursor (`FeedCursor`) are left out, because they change with each restore while the
        // change stays the same. The time and the subject are needed because a restored cluster
        // reuses positions. The rest of a change is unsuitable, because it shows the current state.
        var position = Base32.decode(cursor.utf8) ?? Array(cursor.utf8)
        let hasKnownFormat = position.count >= 18 && position[0] == 4
        if hasKnownFormat { position.removeSubrange(1...4) }
        let subject = (change["order"]?["order_id"] ?? change["event"]?["event_id"])?.text ?? ""
        let digest = SHA256.digest(position + " \(at) \(type) \(subject)".utf8).bytes
        self.init(
            id: "msg_\(Hex.encode(Array(digest.prefix(16))))", type: type, document: change,
            cursor: cursor)
    }
}
