// The error for a shard's SQLite file that contradicts the state in memory.
//
// The file is an independent check against selling a seat twice. Each change says what the seat was
// before, and is written only if the file agrees. For example, memory says that a seat went from
// available to held, but the file has it as booked.

package import Inventory
package import Primitives

/// A seat's key in the tables.
package struct SeatAddress: Hashable, Sendable {
    package var eventNumber: UInt32
    package var seat: SeatIndex
    package init(eventNumber: UInt32, seat: SeatIndex) {
        self.eventNumber = eventNumber
        self.seat = seat
    }
}

/// The file contradicts the state in memory. One of the two is wrong, so the node counts an
/// oversell, logs this error and exits. It must then be rebuilt from a peer.
package struct Disagreement: Hashable, Sendable, CustomStringConvertible {
    /// The contradiction, with the rows that it is about.
    package enum Fact: Hashable, Sendable {
        /// The stored seat is not what the batch's first change of it started from. A *batch* is
        /// the changes that one transaction writes.
        case seat(SeatAddress, expected: SeatImage, found: SeatImage)
        /// Within the batch a change of a seat does not start where the one before it ended.
        case brokenChain(SeatAddress, expected: SeatImage, found: SeatImage)
        /// Within one change the version did not rise by one.
        case versionStep(SeatAddress, from: UInt32, to: UInt32)
        /// Two orders own one seat: an oversell. `owner` is the number of the order that has it.
        case oversold(SeatAddress, order: OrderID, owner: UInt64)
        /// An order gives back a seat that it did not own.
        case notBooked(SeatAddress, order: OrderID)
        /// The row with this number is missing, or has another id.
        case otherRow(table: String, number: UInt64)
        /// A row that is to be deleted does not exist.
        case missingRow(table: String, number: UInt64)
        /// `meta` is not as this process left it, so another process writes this file.
        case otherWriter
        /// A constraint of the schema forbids a row.
        case constraint(SQLiteError)
    }
    /// The contradiction.
    package var fact: Fact
    /// The shard whose rows they are.
    package var shard: ShardID
    /// The id of the event that the fact is about, if the rows have one.
    package var event: EventID?
    /// The batch that was not written: the applied indices of its first and its last delta.
    package var indexes: ClosedRange<LogIndex>

    package var description: String {
        let first = indexes.lowerBound.rawValue
        let last = indexes.upperBound.rawValue
        let about = event.map { " event \($0.text)" } ?? ""
        return "shard \(shard.name), entries \(first)...\(last):\(about) \(fact)"
    }
}

extension Disagreement.Fact {
    /// The seat that this is about, which an operator looks up in other nodes' files.
    package var seat: SeatIndex? {
        switch self {
        case .seat(let address, _, _), .brokenChain(let address, _, _),
            .versionStep(let address, _, _), .oversold(let address, _, _),
            .notBooked(let address, _):
            address.seat
        case .otherRow, .missingRow, .otherWriter, .constraint: nil
        }
    }
}

extension Disagreement.Fact: CustomStringConvertible {
    package var description: String {
        switch self {
        case .seat(let seat, let expected, let found):
            "\(seat): memory has \(expected.text), the row has \(found.text)"
        case .brokenChain(let seat, let expected, let found):
            "\(seat): a change ended at \(expected.text), the next started from \(found.text)"
        case .versionStep(let seat, let from, let to):
            "\(seat): version \(from) became \(to)"
        case .oversold(let seat, let order, let owner):
            "OVERSELL \(seat): order \(order.redactedText) booked a seat of order number \(owner)"
        case .notBooked(let seat, let order):
            "\(seat): order \(order.redactedText) released a seat that it did not own"
        case .otherRow(let table, let number):
            "\(table) \(number) differs from the row in memory"
        case .missingRow(let table, let number):
            "\(table) \(number) does not exist"
        case .otherWriter:
            "another process wrote this file"
        case .constraint(let error):
            "\(error)"
        }
    }
}

extension SeatAddress: CustomStringConvertible {
    package var description: String { "seat \(seat.rawValue) of event number \(eventNumber)" }
}

extension SeatImage {
    var text: String { "\(state.name) version \(version) hold \(holdNumber)" }
}
