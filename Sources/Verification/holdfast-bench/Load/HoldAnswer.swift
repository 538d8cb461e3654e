/// The fields of a new hold, or of its pending order, that the load needs. They are found
/// without building a tree of JSON, because the load shares the processor with the nodes.
struct HoldAnswer: Hashable {
    private(set) var id = ""
    private(set) var amount: Int64 = 0
    private(set) var revision = 0
    private(set) var payment: String?

    /// Reads JSON without white space, as nodes write it. Nil if it has no `hold_id`.
    init?(_ body: Span<UInt8>) {
        body.withUnsafeBufferPointer { read($0) }
        if id.isEmpty { return nil }
    }

    private mutating func read(_ bytes: UnsafeBufferPointer<UInt8>) {
        let quote = UInt8(ascii: "\"")
        var (index, depth) = (0, 0)
        func value(after key: StaticString, while belongs: (UInt8) -> Bool) -> String? {
            let key = UnsafeBufferPointer(start: key.utf8Start, count: key.utf8CodeUnitCount)
            guard depth == 1, bytes[index...].starts(with: key) else { return nil }
            let value = bytes[(index + key.count)...].prefix(while: belongs)
            return String(decoding: value, as: UTF8.self)
        }
        while index < bytes.count {
            switch bytes[index] {
            case UInt8(ascii: "{"): depth += 1
            case UInt8(ascii: "}"): depth -= 1
            case quote:
                if let text = value(after: #""hold_id":""#, while: { $0 != quote }) { id = text }
                payment = payment ?? value(after: #""payment_id":""#, while: { $0 != quote })
                if let text = value(after: #""amount":"#, while: { 0x30...0x39 ~= $0 }) {
                    amount = Int64(text) ?? 0
                }
                if let text = value(after: #""revision":"#, while: { 0x30...0x39 ~= $0 }) {
                    revision = Int(text) ?? 0
                }
                index += 1
                while index < bytes.count, bytes[index] != quote {
                    index += bytes[index] == UInt8(ascii: "\\") ? 2 : 1
                }
            default: break
            }
            index += 1
        }
    }
}
