/// Where a record is in its table. Each table has a type of its own, so `orders[payment]` doesn't
/// compile. At run time, an index is just its `Int`.
protocol TableIndex: Hashable, Strideable, Sendable where Stride == Int {
    /// Counted from 0.
    var position: Int { get }
    init(position: Int)
}

extension TableIndex {
    /// For positions that are stored in four bytes.
    @inline(__always) init(packed: UInt32) { self.init(position: Int(packed)) }
    @inline(__always) static func == (a: Self, b: Self) -> Bool { a.position == b.position }
    @inline(__always) static func < (a: Self, b: Self) -> Bool { a.position < b.position }
    func advanced(by count: Int) -> Self { Self(position: position + count) }
    func distance(to other: Self) -> Int { other.position - position }
}

/// The index of a row that files name by its number, which is counted from 1.
protocol RowIndex: TableIndex { associatedtype Number: FixedWidthInteger }

extension RowIndex {
    /// No table contains the index of 0, or of a number that is too large for an `Int`.
    @inline(__always) init(number: Number) {
        self.init(position: Int(truncatingIfNeeded: number) &- 1)
    }

    @inline(__always) var number: Number { Number(position + 1) }
}

struct EventIndex: RowIndex {
    typealias Number = UInt32
    let position: Int
}

struct OrderIndex: RowIndex {
    typealias Number = UInt64
    let position: Int
}

struct PaymentIndex: RowIndex {
    typealias Number = UInt64
    let position: Int
}

struct RefundIndex: RowIndex {
    typealias Number = UInt64
    let position: Int
}

/// Slots are reused, so a slot says nothing about its hold's number.
struct HoldSlot: TableIndex { let position: Int }

// The records that rows refer to.

extension HoldRow {
    @inline(__always) var eventIndex: EventIndex { EventIndex(number: eventNumber) }
    @inline(__always) var orderIndex: OrderIndex? { orderNumber.map { OrderIndex(number: $0) } }
}

extension OrderRow { var eventIndex: EventIndex { EventIndex(number: eventNumber) } }
extension PaymentRow { var orderIndex: OrderIndex { OrderIndex(number: orderNumber) } }
extension RefundRow { var paymentIndex: PaymentIndex { PaymentIndex(number: paymentNumber) } }
extension OrderCredit { var paymentIndex: PaymentIndex { PaymentIndex(number: paymentNumber) } }
