import HTTPProtocol
import Inventory
import Primitives

/// A state of an event. After a restore, the same revision can stand for another state. So the tags
/// of events and seat maps, and the ids in event streams, begin with revision and history.
struct EventVersion: Hashable {
    var revision: Revision
    var history: HistoryID

    /// Such as `17-3f2a91c4`.
    var text: String {
        "\(revision.rawValue)-" + Hex.encode(UInt64(history.rawValue)).suffix(Self.digits)
    }

    private static let digits = 8

    init(revision: Revision, history: HistoryID) {
        self.revision = revision
        self.history = history
    }

    /// Reads an id from a stream, or a tag with or without its quotes. Nil if it is from an earlier
    /// version, which named no history.
    init?(_ text: String) {
        let tag = text.split(separator: "\"").last { $0 != "W/" } ?? ""
        let parts = tag.prefix { $0 != "." }.split(separator: "-")
        guard parts.count == 2, parts[1].utf8.count == Self.digits,
            let revision = UInt64(parts[0]), let history = UInt32(parts[1], radix: 16)
        else { return nil }
        self.init(revision: Revision(revision), history: HistoryID(history))
    }

    /// A tag for something that depends on this state and on `rest`.
    func tag(_ rest: String) -> EntityTag? { EntityTag("\(text).\(rest)") }
}

extension EventView {
    var version: EventVersion { EventVersion(revision: revision, history: history) }

    /// Everything that decides the content of the event's document.
    func combine(into hash: inout StableHash) {
        hash.combine(content.event.event.bits)
        hash.combine(UInt64(history.rawValue))
        hash.combine(revision.rawValue)
        // After a purge, another event may have the same id.
        hash.combine(UInt64(bitPattern: content.createdAt.rawValue))
        hash.combine(needsTicket ? 1 : 0 as UInt64)
        hash.combine(place?.timeZone ?? "")
        hash.combine(place?.address ?? "")
        hash.combine(UInt64(refunds.due))
        hash.combine(UInt64(refunds.done))
        hash.combine(DocumentForm.number)
    }
}

/// Identifies the fields that documents with tags have. If a later version of the program adds
/// fields, clients must not be told that a document is unchanged.
enum DocumentForm {
    static let number: UInt64 = {
        var bytes: [UInt8] = []
        for document in RouteGroup.catalog.documents + RouteGroup.seatMaps.documents {
            document.answer?.value.appendJSON(to: &bytes)
        }
        var hash = StableHash()
        hash.combine(bytes)
        return hash.value
    }()

    /// For tags that cover everything else.
    static let text = Hex.encode(number)
}
