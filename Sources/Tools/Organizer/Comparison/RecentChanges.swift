import CommandSupport
import HTTPProtocol
import Primitives

/// What has happened in the cluster since it was restored. Tills work even while a sale is paused
/// or over, so the cluster may know more than the shop's records.
struct RecentChanges {
    /// When an order or an event was last edited, or a refund was settled, by its id.
    private var times: [String: String] = [:]
    /// The groups whose feed doesn't reach back to a restore.
    private var unknown: Set<Int> = []

    init(_ client: OrganizerClient) throws(CommandFailure) {
        let groups = client.groupsThatKnowKey
        for group in groups.numbers {
            let feed = "/changes?limit=1000" + (groups.count > 1 ? "&group=\(group)" : "")
            var cursor = try client.readIfKnown("\(feed)&rewind=restore")?["next"]?.text
            if cursor == nil { unknown.insert(group) }
            while let after = cursor {
                let page = try client.read("\(feed)&after=\(percentEncoded(after))").document
                let changes = page?.list("data") ?? []
                for change in changes { note(change) }
                cursor = changes.isEmpty ? nil : page?["next"]?.text
            }
        }
    }

    private mutating func note(_ change: JSONValue) {
        let edits: [ChangeType?] = [.orderReserved, .orderChanged, .eventChanged, .refundSucceeded]
        let ids = ["refund", "order", "event"].compactMap { change[$0]?["\($0)_id"]?.text }
        guard edits.contains(ChangeType(of: change)), change["moved_to"] == nil, let id = ids.first
        else { return }
        times[id] = change["at"]?.text ?? ""
    }

    func mayInclude(_ id: String) -> Bool {
        times[id] != nil || unknown.contains(Int(GroupID(ofID: id.utf8)?.rawValue ?? 0))
    }

    /// The beginning of a line that would overwrite the order or the event. It is empty if that is
    /// safe. The feed doesn't say who has made a change, so the operator's own repairs count too.
    func doubt(about id: String) -> String {
        guard mayInclude(id) else { return "" }
        let last = times[id].map { " Its last change was at \($0)." } ?? ""
        return "unclear: has somebody else changed \(id) since the restore?\(last) If not, "
    }
}
