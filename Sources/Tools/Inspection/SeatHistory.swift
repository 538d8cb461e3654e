import HTTPProtocol
import Inventory
import NodeDirectory
import Primitives
import Raft

/// Everything that a stopped node knows about one seat, as `holdfast history` prints it: a timeline
/// from the log and the stored rows, and then the seat's current state.
struct SeatHistory: Hashable, Sendable {
    /// Something that concerned the seat.
    struct Moment: Hashable, Sendable {
        /// The log's time.
        var time: WallTime
        /// The entry that caused it. Nil if the log was compacted past that entry, or if several
        /// entries have this time.
        var index: LogIndex?
        var item: Item
    }

    /// In chronological order.
    let moments: [Moment]
    /// The seat as it is now, and the hold, order, payments and refunds that claim it.
    let present: [Item]
    /// The last entry whose changes are in `present`.
    let index: LogIndex
    /// The log's oldest entry. Anything older is known only from rows.
    let firstIndex: LogIndex

    /// - Parameters:
    ///   - seat: its id in the API, `S-A-1`.
    ///   - event: its id in the API, `evt_…`.
    init(
        ofSeat seat: String, event: String, in node: borrowing StoppedNode
    ) throws(InspectionError) {
        var state = try StoredState(of: node)
        guard let id = EventID(event), let view = state.inventory.event(id),
            let image = state.image(of: id.shard)
        else { throw .unknownEvent(event) }
        let layout = view.content.layout
        guard let seatIndex = layout.index(ofSeat: seat) ?? layout.seat(lookingLike: seat) else {
            throw .unknownSeat(seat, event: event)
        }
        let names = SeatNames(state.inventory)
        let claims = SeatClaims(of: seatIndex, id, in: image)
        var trail = SeatTrail(claims, names, committed: state.index)
        try state.forEachEntry { trail.follow($0) }
        let formatter = RowFormatter(image, names)
        moments = trail.timeline(formatter)
        present = claims.present(formatter)
        index = state.index
        firstIndex = state.firstIndex
    }

    /// For people: a line for each moment, then the present.
    var text: String {
        let past = moments.map { moment in
            "\(moment.time.text)  \(moment.index.map { "entry \($0.rawValue)" } ?? "-")  "
                + "\(moment.item.text)\n"
        }
        let now = present.map { "now  \($0.text)\n" }
        return (past + now).joined()
    }

    /// For programs.
    func writeHistory(to object: inout JSONObjectWriter) {
        object.array("moments") { list in
            for moment in moments {
                list.object { object in
                    object.field("time", moment.time.text)
                    object.field("index", moment.index?.rawValue)
                    moment.item.writeItem(to: &object)
                }
            }
        }
        object.array("present") { list in
            for item in present { list.object { item.writeItem(to: &$0) } }
        }
        object.field("index", index.rawValue)
        object.field("log_begins_at", firstIndex.rawValue)
    }
}
