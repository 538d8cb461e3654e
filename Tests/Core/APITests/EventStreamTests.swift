import HTTPProtocol
import Inventory
import Primitives
import Testing

@testable import API

/// The events that subscribers to a seat map receive.
struct EventStreamTests {
    private struct SentEvent: Equatable {
        let name: String
        let id: String
        let data: String
    }

    private func read(_ piece: [UInt8]?) -> [SentEvent] {
        String(decoding: piece ?? [], as: UTF8.self).split(separator: "\n\n").compactMap { event in
            let fields = event.split(separator: "\n").map {
                $0.split(separator: ": ", maxSplits: 1).map(String.init)
            }
            guard fields.count == 3, fields.map(\.first) == ["event", "id", "data"] else {
                return nil
            }
            return SentEvent(name: fields[0][1], id: fields[1][1], data: fields[2][1])
        }
    }

    /// - Parameter steps: how often each seat has changed.
    func view(
        _ revision: UInt64, steps: [Int: UInt32] = [:],
        _ change: (inout [SeatState]) -> Void = { _ in }
    ) -> SeatMapView {
        var view = Sample.seatMapView()
        view.event.revision = Revision(revision)
        view.event.history = HistoryID(0xAB)
        view.states = view.states.map { _ in .available }
        for (seat, count) in steps { view.versions[seat] += count }
        change(&view.states)
        return view
    }

    func known(_ revision: UInt64, in history: UInt32 = 0xAB) -> EventVersion {
        EventVersion(revision: Revision(revision), history: HistoryID(history))
    }

    @Test func streamStartsWithASnapshotAndContinuesWithChanges() throws {
        var stream = EventStream(view(7))
        let first = read(stream.beginning(after: nil))
        #expect(first.map(\.name) == ["snapshot"] && first.map(\.id) == ["7-000000ab"])
        let map = try JSONValue(parsing: Array(try #require(first.first).data.utf8))
        #expect(map["availability"]?["counts"]?["held"]?.integer == 0)
        #expect(stream.advance(to: view(7)) == nil)
        let held = view(9, steps: [1: 1]) { $0[1] = .held }
        let changed = read(stream.advance(to: held))
        #expect(
            changed == [
                SentEvent(
                    name: "seats", id: "9-000000ab", data: #"{"revision":9,"changes":[[1,"H"]]}"#)
            ])
        // A payment that is in flight looks like a hold.
        let paying = view(10, steps: [1: 2]) { $0[1] = .paymentPending }
        #expect(read(stream.advance(to: paying)).first?.data.hasSuffix(#""changes":[]}"#) == true)
        #expect(stream.advance(to: held) == nil)
    }

    /// A subscriber saw the map at revision 8, when the seat was held.
    @Test func streamReportsASeatThatChangedAndChangedBack() {
        var stream = EventStream(view(7))
        let sent = read(stream.advance(to: view(9, steps: [1: 2])))
        #expect(sent.first?.data == #"{"revision":9,"changes":[[1,"A"]]}"#)
        #expect(read(stream.beginning(after: known(8))) == sent)
    }

    @Test func reconnectingSubscriberGetsTheMissedChanges() {
        var stream = EventStream(view(7))
        for revision in 8...9 {
            _ = stream.advance(
                to: view(UInt64(revision), steps: [revision - 8: 1]) { $0[revision - 8] = .booked })
        }
        let ids = ["8-000000ab", "9-000000ab"]
        #expect(read(stream.beginning(after: known(7))).map(\.id) == ids)
        #expect(read(stream.beginning(after: known(8))).map(\.id) == [ids[1]])
        #expect(read(stream.beginning(after: known(9))).isEmpty)
        // A position that is too old, or from a node that was ahead, gets a new snapshot. So does a
        // position from before the cluster was restored from a backup.
        for version in [known(6), known(10), known(8, in: 0xAC)] {
            #expect(read(stream.beginning(after: version)).map(\.name) == ["snapshot"])
        }
    }

    /// Earlier versions named no history.
    @Test(arguments: [
        ("8-000000ab", true), (#""8-000000ab.1795343730000-b-0123""#, true),
        (#"W/"8-000000ab.1795343730000-b-0123""#, true), ("8", false), ("", false),
        (#""8-1795343730000-b""#, false), ("x-000000ab", false), ("8-000000a", false),
    ])
    func streamResumesFromASeatMapsTag(_ tag: String, _ isKnown: Bool) {
        #expect(EventVersion(tag) == (isKnown ? known(8) : nil))
    }
}
