import HTTPProtocol
import Inventory
import Primitives

/// The ignored fields of a cancellation that may ask for fewer seats or less money, such as `seat`
/// or `amount`. Neither can be taken back, so such a field is refused if it asks for less than the
/// cancellation would do. Only the order can tell: an `amount` may be the full price.
struct CancellationLimits {
    var onSeats: [(field: IgnoredField, limit: SeatLimit)] = []
    var onRefund: [(field: IgnoredField, limit: RefundLimit)] = []

    var isEmpty: Bool { onSeats.isEmpty && onRefund.isEmpty }

    mutating func notice(_ field: IgnoredField, _ value: JSONValue) {
        let name = FieldName(field.name)
        if let limit = SeatLimit(name, value) { onSeats.append((field, limit)) }
        if let limit = RefundLimit(name, value) { onRefund.append((field, limit)) }
        // Such as `"refund": {"amount": 500}`.
        guard case .object(let members) = value, name.has(anyOf: ["refund", "amount", "fee"])
        else { return }
        let outer = name.words.joined(separator: "_")
        for member in members {
            guard let limit = RefundLimit(FieldName("\(outer)_\(member.key)"), member.value)
            else { continue }
            onRefund.append((field, limit))
        }
    }

    /// An order only loses seats, so a check that has passed still holds when the command applies.
    /// - Parameter names: nil for all seats.
    func check(cancelling names: [String]?, of order: OrderView) throws(Problem) {
        guard order.status == .confirmed || order.status == .pending else { return }
        if order.seats.count > 1, !onSeats.isEmpty {
            let seats = Set(order.seats.map(order.event.content.layout.seatName))
            let codes = Set(order.tickets.map(\.code.text))
            for (field, limit) in onSeats where limit.excludes(someOf: seats, codes) {
                throw field.refusal(use: "seat_ids")
            }
        }
        let price = order.price(of: names)
        for (field, limit) in onRefund where price > 0 && limit.isBelow(price) {
            throw field.refusal(use: "refund")
        }
    }
}

/// The seats that an unknown field may ask to cancel.
enum SeatLimit {
    case count(Int64)
    /// Seats or tickets, separated by commas. `isSure` is false if the text may be something else,
    /// such as the id of a help desk's ticket.
    case text(String, isSure: Bool)

    private static let countWords: Set = ["quantity", "qty", "count", "num"]
    private static let seatWords = countWords.union([
        "seat", "ticket", "id", "number", "no", "name", "label", "code", "list", "of", "to",
        "cancel", "only",
    ])

    init?(_ name: FieldName, _ value: JSONValue) {
        guard name.has(anyOf: ["seat", "ticket", "only", "quantity", "qty"]) else { return nil }
        let isPlain = name.has(only: Self.seatWords)
        let isSure = isPlain && name.has(anyOf: ["seat", "only"])
        switch value {
        case .string(let text) where text.lowercased() != "all":
            self =
                isPlain && name.has(anyOf: Self.countWords)
                ? .count(Int64(text) ?? .max) : .text(text, isSure: isSure)
        case .integer(let number)
        where isPlain && (name.isPlural || name.has(anyOf: Self.countWords)):
            self = .count(number)
        case .integer where isSure, .object where isPlain: self = .count(1)
        default: return nil
        }
    }

    func excludes(someOf seats: Set<String>, _ codes: Set<String>) -> Bool {
        switch self {
        case .count(let count): return count < seats.count
        case .text(let text, let isSure):
            let parts = Set(text.split(separator: ",").map { String($0).normalized })
            let named = parts.count { seats.contains($0) || codes.contains($0) }
            return named < seats.count && (named > 0 || isSure)
        }
    }
}

/// The refund that an unknown field may ask for.
enum RefundLimit {
    /// No refund, or a part of the price.
    case part
    /// `fraction` has the digits after the point, so the amount may be in the major unit.
    case amount(Int64, fraction: Substring?)

    private static let amountWords: Set = [
        "refund", "refunded", "amount", "sum", "total", "value", "price", "partial", "max", "net",
        "gross", "requested", "to", "in", "minor", "unit", "cent", "pence", "paise", "euro", "eur",
        "usd", "gbp", "inr",
    ]
    private static let flagWords: Set = [
        "refund", "full", "issue", "do", "should", "with", "auto", "payment", "money", "amount",
    ]
    private static let negations: Set = ["no", "not", "without", "skip", "partial"]
    private static let partWords: Set = ["none", "no", "partial", "half", "voucher", "credit"]

    init?(_ name: FieldName, _ value: JSONValue) {
        let isRefund = name.has(anyOf: ["refund"])
        let isNegated = name.has(anyOf: Self.negations)
        let number = LooseAmount(value)
        let isPercent =
            name.has(anyOf: ["percent", "percentage", "pct"]) || value.text?.last == "%"
        // Such as `refund_to`, which names an account.
        guard !["to", "in"].contains(name.words.last) else { return nil }
        if let number, !isPercent, isRefund || name.has(anyOf: ["amount"]),
            name.has(only: Self.amountWords)
        {
            self = .amount(number.whole, fraction: number.fraction)
            return
        }
        let isPart =
            if name.has(anyOf: ["fee", "penalty", "deduction"]) {
                !name.has(anyOf: [
                    "id", "no", "code", "included", "waive", "waived", "refund", "refunded",
                ])
                    && number.map { $0.whole != 0 || $0.fraction?.contains { $0 != "0" } == true }
                        ?? (value == .boolean(true) && !isNegated)
            } else if !isRefund {
                false
            } else if isPercent {
                number?.whole ?? 100 < 100
            } else if let flag = value.asFlag {
                name.has(only: Self.flagWords.union(Self.negations)) && flag == isNegated
            } else {
                name.has(only: ["refund", "type", "mode", "policy", "amount"])
                    && Self.partWords.contains(value.text?.lowercased() ?? "")
            }
        guard isPart else { return nil }
        self = .part
    }

    func isBelow(_ price: Int64) -> Bool {
        switch self {
        case .part: true
        case .amount(let whole, let fraction):
            whole < price && fraction.flatMap { Int64("\(whole)\(($0 + "0").prefix(2))") } != price
        }
    }
}

extension OrderView {
    /// The price of some of the order's seats. If their prices are forgotten, that of all seats.
    fileprivate func price(of names: [String]?) -> Int64 {
        guard let names, let holdNumber else { return amount }
        let layout = event.content.layout
        let named = names.compactMap { layout.index(ofSeat: $0) ?? layout.seat(lookingLike: $0) }
        let fares = seats.filter(named.contains).map {
            event.content.fare(of: $0, atHold: holdNumber, own: terms?.fares ?? [])
        }
        return fares.reduce(0) { $0 + $1.amount }
    }
}
