package import Primitives

/// The parts of a hold that have no fixed length: its user, idempotency key, seats and amendments.
/// A command, its plan, the row and the answer all carry this one value.
///
/// The usual hold needs no allocation, because up to 84 bytes are stored inline. For example, three
/// seats (12 bytes) with UUIDs as user and key (36 bytes each) just fit.
package struct HoldDetails: Sendable {
    /// All the parts as ordinary values.
    struct Fields: Hashable, Sendable {
        var user: String
        var key: String
        var requestedSeats: [SeatIndex]
        var seats: [SeatIndex]
        var amendments: [AmendmentRecord]
    }

    private final class Boxed: Sendable {
        let fields: Fields
        init(_ fields: Fields) { self.fields = fields }
    }

    /// The details on the heap, if they don't fit inline or the hold was amended. The other
    /// properties are then unused. It comes first, so that the smaller properties need no padding.
    private var boxed: Boxed?
    /// The seats' numbers in the requested order, 4 bytes each, then the user's and the key's
    /// bytes.
    private var inlineStorage = InlineArray<21, UInt32>(repeating: 0)
    private var seatCount: UInt8 = 0
    private var userCount: UInt8 = 0
    private var keyCount: UInt8 = 0

    /// No user, no key and no seats.
    init() {}

    /// The details of a new hold.
    package init(user: SharedText, key: SharedText, seats: UnsafeBufferPointer<SeatIndex>) {
        let fits = user.utf8.withUnsafeBytes { user in
            key.utf8.withUnsafeBytes { store(user, $0, seats) }
        }
        guard !fits else { return }
        self = HoldDetails(user: user.wrappedValue, key: key.wrappedValue, seats: Array(seats))
    }

    init(user: String, key: String, seats: [SeatIndex]) {
        self.init(Fields(user: user, key: key, requestedSeats: seats, seats: seats, amendments: []))
    }

    init(_ fields: Fields) {
        let isUnamended = fields.amendments.isEmpty && fields.seats == fields.requestedSeats
        let fits =
            isUnamended
            && fields.withStrings { user, key in
                fields.seats.withUnsafeBufferPointer { store(user, key, $0) }
            }
        if !fits { boxed = Boxed(fields) }
    }

    /// - Returns: false if the details don't fit.
    private mutating func store(
        _ user: UnsafeRawBufferPointer, _ key: UnsafeRawBufferPointer,
        _ seats: UnsafeBufferPointer<SeatIndex>
    ) -> Bool {
        let start = seats.count * 4
        guard start + user.count + key.count <= inlineStorage.count * 4 else { return false }
        seatCount = UInt8(seats.count)
        userCount = UInt8(user.count)
        keyCount = UInt8(key.count)
        for index in seats.indices { inlineStorage[index] = seats[index].rawValue }
        withUnsafeMutableBytes(of: &inlineStorage) { bytes in
            UnsafeMutableRawBufferPointer(rebasing: bytes[start...]).copyMemory(from: user)
            UnsafeMutableRawBufferPointer(rebasing: bytes[(start + user.count)...])
                .copyMemory(from: key)
        }
        return true
    }

    // MARK: copies

    var fields: Fields {
        get {
            if let boxed { return boxed.fields }
            let seats = seats
            return Fields(user: user, key: key, requestedSeats: seats, seats: seats, amendments: [])
        }
        set { self = HoldDetails(newValue) }
    }

    var user: String {
        boxed?.fields.user ?? withStrings { user, _ in String(decoding: user, as: UTF8.self) }
    }
    var key: String {
        boxed?.fields.key ?? withStrings { _, key in String(decoding: key, as: UTF8.self) }
    }
    var requestedSeats: [SeatIndex] { boxed?.fields.requestedSeats ?? seats }
    package var seats: [SeatIndex] { boxed?.fields.seats ?? Array(seatList) }
    var amendments: [AmendmentRecord] { boxed?.fields.amendments ?? [] }

    var isAmended: Bool {
        guard let boxed else { return false }
        return !boxed.fields.amendments.isEmpty || boxed.fields.seats != boxed.fields.requestedSeats
    }

    // MARK: reading in place

    /// The same as `seats`, without an allocation.
    var seatList: SeatList { SeatList(details: self) }

    struct SeatList: RandomAccessCollection {
        fileprivate let details: HoldDetails
        var startIndex: Int { 0 }
        var endIndex: Int { details.boxed?.fields.seats.count ?? Int(details.seatCount) }
        subscript(index: Int) -> SeatIndex {
            details.boxed?.fields.seats[index] ?? SeatIndex(details.inlineStorage[index])
        }
    }

    /// Lends the UTF-8 bytes of the user and the key.
    func withStrings<Result>(
        _ use: (_ user: UnsafeRawBufferPointer, _ key: UnsafeRawBufferPointer) -> Result
    ) -> Result {
        if let boxed { return boxed.fields.withStrings(use) }
        let start = Int(seatCount) * 4
        let middle = start + Int(userCount)
        return withUnsafeBytes(of: inlineStorage) { bytes in
            use(
                UnsafeRawBufferPointer(rebasing: bytes[start..<middle]),
                UnsafeRawBufferPointer(rebasing: bytes[middle..<middle + Int(keyCount)]))
        }
    }

    /// Lends the seats as first requested, and those that the hold still has.
    func withSeats<Result>(
        _ use: (UnsafeBufferPointer<SeatIndex>, UnsafeBufferPointer<SeatIndex>) -> Result
    ) -> Result {
        if let boxed {
            return boxed.fields.requestedSeats.withUnsafeBufferPointer { requested in
                boxed.fields.seats.withUnsafeBufferPointer { use(requested, $0) }
            }
        }
        return withUnsafeBytes(of: inlineStorage) { bytes in
            UnsafeRawBufferPointer(rebasing: bytes[..<(Int(seatCount) * 4)])
                .withMemoryRebound(to: SeatIndex.self) { use($0, $0) }
        }
    }
}

extension HoldDetails: Hashable {
    package static func == (a: HoldDetails, b: HoldDetails) -> Bool { a.fields == b.fields }
    package func hash(into hasher: inout Hasher) { hasher.combine(fields) }
}

extension HoldDetails.Fields {
    fileprivate func withStrings<Result>(
        _ use: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Result
    ) -> Result {
        var (user, key) = (user, key)
        return user.withUTF8 { user in
            key.withUTF8 { use(UnsafeRawBufferPointer(user), UnsafeRawBufferPointer($0)) }
        }
    }
}
