import Inventory
import Primitives

extension RowSample {
    static let allotments: [RowSample] =
        forms(
            "c3733d7 allotment", \.features.allotments.rows,
            AllotmentRow(
                eventNumber: 1, number: 1, name: "Fänclub", code: "F4N", opensAt: WallTime(7),
                closesAt: WallTime(9)),
            [
                "no code": { $0.code = nil }, "no opensAt": { $0.opensAt = nil },
                "no closesAt": { $0.closesAt = nil },
            ])
        + forms(
            "c3733d7 seat of an allotment", \.features.allotments.seats,
            AllottedSeatRow(eventNumber: 1, seat: SeatIndex(70_000), allotment: 1), [:])
}
