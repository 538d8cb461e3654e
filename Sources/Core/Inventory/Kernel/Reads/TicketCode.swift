package import Primitives

/// The code on one seat's ticket. It follows from the order and the seat, so a sale stores nothing
/// for it, and orders of every release have codes. **Printed tickets depend on these bits.**
///
/// The first 60 bits are the proof: a hash of the seat and of the order's id, which is random and
/// secret. The other 40 bits say where to look: the seat, and the low bits of the order's number.
/// They are mixed with the proof, so that codes don't look alike. The 20 characters fill the
/// smallest QR code (version 1, level M, alphanumeric).
package struct TicketCode: Hashable, Sendable {
    package static let length = 20
    private static let numberBits: UInt64 = 20
    /// Orders whose numbers differ by a multiple of this are told apart only by the proof.
    static let numberPeriod: UInt64 = 1 << numberBits

    private let bits: UInt128

    package init(order: OrderID, number: UInt64, seat: SeatIndex) {
        var message = ByteWriter(capacity: 32)
        message.string("ticket")
        message.u64(order.high)
        message.u64(order.low)
        message.u64(UInt64(seat.rawValue))
        let proof = UInt64(SHA256.first128(message.bytes) >> 68)
        let locator = UInt64(seat.rawValue) << Self.numberBits | number % Self.numberPeriod
        bits = UInt128(proof) << 40 | UInt128(locator ^ Self.mask(of: proof))
    }

    /// Fibonacci hashing (Knuth, TAOCP §6.4) to 40 bits.
    private static func mask(of proof: UInt64) -> UInt64 { (proof &* 0x9E37_79B9_7F4A_7C15) >> 24 }

    /// Reads a code as people type it: in any case, with spaces or dashes, and with letters that
    /// look like 0 and 1.
    package init?(_ text: String) {
        let digits = text.lowercased().utf8.compactMap { byte -> UInt8? in
            switch Unicode.Scalar(byte) {
            case " ", "-", "\t", "\r", "\n": nil
            case "o": UInt8(ascii: "0")
            case "i", "l": UInt8(ascii: "1")
            default: byte
            }
        }
        guard digits.count == Self.length, let bits = digits.withUnsafeBufferPointer(Base32.number)
        else { return nil }
        self.bits = bits
    }

    private var locator: UInt64 { UInt64(bits % (1 << 40)) ^ Self.mask(of: UInt64(bits >> 40)) }
    var seat: SeatIndex { SeatIndex(UInt32(locator >> Self.numberBits)) }
    /// The order's number, modulo `numberPeriod`.
    package var orderNumber: UInt64 { locator % Self.numberPeriod }

    package var text: String {
        String(unsafeUninitializedCapacity: Self.length) { buffer in
            let digits = buffer.extracting(..<Self.length)
            Base32.writeBase32(bits, to: digits)
            // Converts the letters to upper case.
            for index in digits.indices where digits[index] > UInt8(ascii: "9") {
                digits[index] -= UInt8(ascii: "a") - UInt8(ascii: "A")
            }
            return Self.length
        }
    }

    /// A short hash of the code, with which a scanner can recognise the code without storing it.
    package var digest: String { Hex.encode(Array(SHA256.digest(Array(text.utf8)).bytes[..<8])) }
}

extension OrderView {
    /// The tickets that admit somebody.
    package var tickets: [(seat: SeatIndex, code: TicketCode)] {
        validSeats.map { ($0, code(of: $0)) }
    }

    package var validSeats: [SeatIndex] {
        status == .confirmed && event.content.status != .cancelled ? seats : []
    }

    package func code(of seat: SeatIndex) -> TicketCode {
        TicketCode(order: id, number: UInt64(codeNumber), seat: seat)
    }
}

extension OrderRow {
    /// The number in the order's codes. An order that a restore had lost gets a new `number`,
    /// because numbers must rise without gaps, but keeps this one.
    var codeNumber: UInt32 { origin.statedCodeNumber ?? UInt32(number % TicketCode.numberPeriod) }

    func code(of seat: SeatIndex) -> TicketCode {
        TicketCode(order: id, number: UInt64(codeNumber), seat: seat)
    }

    /// Whether the order's codes don't say where it is.
    var hasForeignCodes: Bool { codeNumber != number % TicketCode.numberPeriod }
}

extension KernelView {
    /// The index of the order that has the seat now.
    func order(booking seat: SeatIndex, ofEvent index: EventIndex) -> OrderIndex? {
        guard events[index].state(of: seat) == .booked, let slot = events[index].claim(of: seat)
        else { return nil }
        return holds.row(at: slot).orderIndex
    }

    /// The orders that the code may belong to. It has only the low bits of its order's number.
    func orders(suggestedBy code: TicketCode) -> [OrderIndex] {
        stride(from: code.orderNumber, to: orders.endIndex.number, by: Int(TicketCode.numberPeriod))
            .filter { $0 > 0 }.map(OrderIndex.init(number:))
            + (ordersByForeignCode[UInt32(code.orderNumber)] ?? [])
    }

    /// The order in memory for which the code was made, even if the ticket is no longer valid.
    func order(with code: TicketCode) -> OrderIndex? {
        orders(suggestedBy: code).first {
            orders.contains($0) && orders[$0].row.code(of: code.seat) == code
        }
    }

    func order(with code: TicketCode, ofEvent index: EventIndex) -> OrderIndex? {
        order(with: code).flatMap { orders[$0].row.eventIndex == index ? $0 : nil }
    }
}

/// A name for an order that people can read out, such as `46DS-9KQ2`: characters 5 to 12 of its id.
/// That leaves 84 random bits of the id secret.
package struct OrderNumber: Hashable, Sendable {
    private let bits: UInt128

    package init(_ id: OrderID) { bits = (id.bits >> 84) & 0xFF_FFFF_FFFF }

    /// Reads it in any case, and with the letters that people mistake for digits.
    package init?(typed text: String) {
        let digits = text.lowercased().filter { !"- #".contains($0) }
            .flatMap { ($0 == "o" ? "0" : ($0 == "i" || $0 == "l") ? "1" : $0).utf8 }
        guard digits.count == 8, let bits = digits.withUnsafeBufferPointer(Base32.number) else {
            return nil
        }
        self.bits = bits
    }

    package var text: String {
        String(unsafeUninitializedCapacity: 9) { text in
            Base32.writeBase32(bits >> 20, to: text.extracting(0..<4))
            text[4] = UInt8(ascii: "-")
            Base32.writeBase32(bits & 0xF_FFFF, to: text.extracting(5..<9))
            // Converts the letters to upper case.
            for index in 0..<9 where text[index] >= UInt8(ascii: "a") { text[index] -= 32 }
            return 9
        }
    }
}
