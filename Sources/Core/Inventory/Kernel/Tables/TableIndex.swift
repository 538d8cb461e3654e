import Primitives

// The types of the indices into a shard's tables of events, holds, orders, payments and refunds.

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

/// An array with an index type of its own.
struct ArrayTable<Index: TableIndex, Element: Sendable>: RandomAccessCollection, Sendable {
    typealias Indices = Range<Index>
    private var elements: [Element] = []

    var startIndex: Index { Index(position: 0) }
    var endIndex: Index { Index(position: elements.count) }

    /// Returns an address, because a getter would copy the whole element to read one field.
    subscript(index: Index) -> Element {
        unsafeAddress {
            elements.withUnsafeBufferPointer { all in
                guard all.indices.contains(index.position), let start = all.baseAddress else {
                    invariantFailure("there is no record at \(index.position)")
                }
                return start + index.position
            }
        }
        _modify { yield &elements[index.position] }
    }

    func partitionIndex(where isBeyond: (Element) -> Bool) -> Index {
        Index(position: elements.partitionIndex(where: isBeyond))
    }

    mutating func append(_ new: Element) { elements.append(new) }
    mutating func insert(_ new: Element, at index: Index) {
        elements.insert(new, at: index.position)
    }
    mutating func remove(at index: Index) -> Element { elements.remove(at: index.position) }
}
