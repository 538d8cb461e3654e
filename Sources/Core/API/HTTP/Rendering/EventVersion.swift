import HTTPProtocol
import Inventory
import Primitives

/// Identifies a state of an event. The revision alone doesn't, because after a restore the same
/// revision can stand for another state. The history tells them apart: a cluster gets a new one
/// when it is founded or restored. The `ETag`s of events and seat maps, and the ids in event
/// streams, begin with both.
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

    /// Reads an id from a stream, or a tag with or without its quotes. Nil unless it names both a
    /// revision and a history.
    init?(_ text: String) {
        let tag = text.split(separator: "\"").last { $0 != "W/" } ?? ""
        let parts = tag.prefix { $0 != "." }.split(separator: "-")
        guard parts.count == 2, parts[1].utf8.count == Self.digits,
            let revision = UInt64(parts[0]), let history = UInt32(parts[1], radix: 16)
        else { return nil }
        self.init(revision: Revision(revision), history: HistoryID(history))
    }

    /// Returns an `ETag` for a document that depends on this state and on `rest`.
    func tag(_ rest: String) -> EntityTag? { EntityTag("\(text).\(rest)") }
}

extension EventView {
    var version: EventVersion { EventVersion(revision: revision, history: history) }

    /// Adds everything that decides the content of the event's document to the hash.
    func combine(into hash: inout StableHash) {
        hash.combine(content.event.event.bits)
        hash.combine(UInt64(history.rawValue))
        hash.combine(revision.rawValue)
        // After a purge, another event may have the same id.
        hash.combine(UInt64(bitPattern: content.createdAt.rawValue))
        hash.combine(needsTicket ? 1 : 0 as UInt64)
        hash.combine(venueLocation?.timeZone ?? "")
        hash.combine(venueLocation?.address ?? "")
        hash.combine(UInt64(refunds.due))
        hash.combine(UInt64(refunds.done))
        hash.combine(SchemaFingerprint.number)
    }
}

/// A hash of the schemas of the documents that have an `ETag`. It is part of their tags, so that
/// clients aren't told that a document is unchanged after an upgrade has added fields to it.
enum SchemaFingerprint {
    static let number: UInt64 = {
        var bytes: [UInt8] = []
        for document in RouteGroup.catalog.documents + RouteGroup.seatMaps.documents {
            document.answer?.value.appendJSON(to: &bytes)
        }
        var hash = StableHash()
        hash.combine(bytes)
        return hash.value
    }()

    /// The hash as text, to append to a tag.
    static let text = Hex.encode(number)
}
