import Primitives

// Reads the keys of a price list that name seats. `STALLS-C-5` is one seat, and `STALLS-C-5..12` is
// a *run*: that seat, the seat with the label 12 in the same row, and all seats between them.

/// The seats that a key of a price list names.
enum SeatKey {
    case seat(SeatIndex)
    /// Both are in one row, but `last` may come before `first`.
    case run(first: SeatIndex, last: SeatIndex)
}

/// The seats to which a key of a price list applies, unless a more specific key names them.
package struct PriceScope: Equatable {
    /// From the most specific kind to the least.
    package enum Kind: Comparable { case seat, run, row, section, rest }

    package let kind: Kind
    package let seats: [Range<Int>]
    package init(_ kind: Kind, _ seats: [Range<Int>]) { (self.kind, self.seats) = (kind, seats) }
}

extension Layout {
    /// Nil if a price list can't have this key.
    package func scope(ofPriced key: String) -> PriceScope? {
        let id = Array(key.utf8)
        if id == PriceList.all { return PriceScope(.rest, [0..<seatCount]) }
        if let section = sectionsByID[SeatPrefix(bytes: id)] {
            return PriceScope(.section, [seats(ofSection: section)])
        }
        guard let named = seatKey(id) else {
            let rows = rows(withPrefix: id).sorted()
            return rows.isEmpty ? nil : PriceScope(.row, rows.map(seats(ofRow:)))
        }
        guard firstError(in: [(key, named)]) == nil else { return nil }
        let (kind, first, last): (PriceScope.Kind, SeatIndex, SeatIndex) =
            switch named {
            case .seat(let seat): (.seat, seat, seat)
            case .run(let first, let last): (.run, first, last)
            }
        return PriceScope(kind, [Int(first.rawValue)..<Int(last.rawValue) + 1])
    }

    /// Whether a price with this id is for a section, or for all sections, and not for a row.
    func isPriced(asSection id: [UInt8]) -> Bool {
        id == PriceList.all || sectionsByID[SeatPrefix(bytes: id)] != nil
    }

    /// Nil if the id names no seats. An id of a section or a row keeps that meaning, even if a seat
    /// has the same id.
    func seatKey(_ id: [UInt8]) -> SeatKey? {
        guard !isPriced(asSection: id), rows(withPrefix: id).isEmpty else { return nil }
        return id.withUnsafeBufferPointer { id in
            if let seat = index(ofSeat: id) { return .seat(seat) }
            // Ids and labels may contain dots themselves, so the first split that fits counts.
            for dots in id.positionsOfTwoDots {
                guard let first = index(ofSeat: .init(rebasing: id[..<dots])) else { continue }
                let row = rows[row(of: first)]
                let label = UnsafeBufferPointer(rebasing: id[(dots + 2)...])
                guard let position = row.position(of: label, in: seats(of: row)) else { continue }
                return .run(first: first, last: SeatIndex(row.start + UInt32(position)))
            }
            return nil
        }
    }

    /// Checks that the keys name no standing places, and that runs go forwards and share no seat.
    func firstError(in keys: [(id: String, key: SeatKey)]) -> PriceError? {
        var runs: [(id: String, first: UInt32, last: UInt32)] = []
        for (id, key) in keys {
            switch key {
            case .seat(let seat), .run(let seat, _):
                if isStanding(row(of: seat)) { return .standingPlace(id) }
            }
            guard case .run(let first, let last) = key else { continue }
            guard first.rawValue <= last.rawValue else { return .backwardRun(id) }
            runs.append((id, first.rawValue, last.rawValue))
        }
        runs.sort { ($0.first, $0.last) < ($1.first, $1.last) }
        return zip(runs, runs.dropFirst()).first { $1.first <= $0.last }
            .map { .overlappingRun($1.id, with: $0.id) }
    }
}

extension RandomAccessCollection<UInt8> where Index == Int {
    /// Where `..` begins, as far into the text as a seat's id can reach.
    var positionsOfTwoDots: [Int] {
        indices.dropLast().prefix(Layout.textBytesMax + 1).filter {
            self[$0] == UInt8(ascii: ".") && self[$0 + 1] == UInt8(ascii: ".")
        }
    }
}
