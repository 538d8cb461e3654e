import HTTPProtocol
import Inventory
import Primitives

/// Guards a cancellation against unknown fields and parameters that ask for fewer seats or less
/// money, such as `seat` or `amount`. A cancellation can't be undone, so such a field is rejected
/// if it asks for less than the cancellation would do. That can only be decided with the order at
/// hand.
///
/// For example, an order has two seats and costs 9000. `{"amount": 4500}` and `{"quantity": 1}` are
/// rejected, because ignoring them would cancel both seats and refund 9000. `{"amount": 9000}` and
/// `{"quantity": 2}` are ignored with a warning.
struct CancellationLimits {
    /// The fields that may name particular seats.
    private var mentions = SeatMentions()
    /// The fields that may ask for a number of seats, each with the error to give for it.
    var seatCounts: [(refusal: Problem, count: Int64)] = []
    /// The fields that may ask for a smaller refund, each with the error to give for it.
    var refundLimits: [(refusal: Problem, limit: RefundLimit)] = []

    private static let countWords: Set = ["quantity", "qty", "count", "num"]
    private static let seatWords = countWords.union([
        "seat", "ticket", "id", "number", "no", "name", "label", "code", "list", "of", "to",
        "cancel", "only",
    ])

    var isEmpty: Bool { mentions.isEmpty && seatCounts.isEmpty && refundLimits.isEmpty }

    /// Records what an unknown field of the body may ask for.
    /// - Parameter refusal: makes the error, given the name of the field that was probably meant.
    mutating func inspect(_ key: String, _ value: JSONValue, refusal: (StaticString) -> Problem) {
        inspectSeats(key, value, refusal)
        inspectRefund(key, value, refusal)
    }

    /// The same for a query parameter. Its value has no type, so `1` may be a flag, and `90` may be
    /// in the major or the minor unit.
    mutating func inspect(parameter key: String, _ value: JSONValue) {
        func refusal(_ known: StaticString) -> Problem {
            .invalid(key, "is not a query parameter; send \(known) in the body")
        }
        if let number = value.text.flatMap({ Int64($0) }) {
            inspectSeats(key, .integer(number), parameter: value.text, refusal)
            // `refund=1` counts as true, and `refund=0` as the amount 0. Other numbers get a point,
            // because `isBelow` then also tries them in the major unit, so that `90` matches 9000
            // cents.
            let refund: JSONValue =
                value.asFlag.map { $0 ? .boolean(true) : value } ?? .number("\(number).0")
            inspectRefund(key, refund, refusal)
        } else if value.text == nil {
            // One element of a list, such as `seat_ids[0]`, says nothing about the list's length.
            mentions.inspect(key, value, refusal: refusal("seat_ids"))
            inspectRefund(key, value, refusal)
        } else if value.text != "" {
            inspectSeats(key, value, parameter: value.text, refusal)
            inspectRefund(key, value, refusal)
        }
    }

    /// - Parameter parameter: the value's text, if it comes from the query.
    private mutating func inspectSeats(
        _ key: String, _ value: JSONValue, parameter: String? = nil,
        _ refusal: (StaticString) -> Problem
    ) {
        let name = FieldName(key)
        let isAboutSeats =
            name.has(anyOf: ["seat", "ticket", "only", "quantity", "qty"])
            && name.has(only: Self.seatWords)
        let isCount = isAboutSeats && name.has(anyOf: Self.countWords)
        // Only `seat` and `only` are certainly about seats, because a `ticket_id` may be a help
        // desk's.
        let isCertain = isAboutSeats && name.has(anyOf: ["seat", "only"])
        // How many seats the field asks for: 2 for `"quantity": "2"` or `"tickets": 2`, and 1 for a
        // single seat, such as `"seat": 17` or `"seat": {…}`.
        let count: Int64? =
            switch value {
            case .string(let text) where isCount: Int64(text)
            case .integer(let number) where isCount || isAboutSeats && name.isPlural: number
            case .integer where isCertain && parameter == nil, .object where isAboutSeats: 1
            default: nil
            }
        if let count { seatCounts.append((refusal("seat_ids"), count)) }
        // Whether the value names seats instead of counting them, as `"seat": "A1"` does.
        let isSeatText = isCertain && !isCount && count == nil
        if let parameter {
            // A query may have `null` or `[]` for an empty list, so only parts with a digit count
            // as seats.
            let parts: [String] = parameter.split(whereSeparator: ",;|".contains).map { String($0) }
            let labels: [String] = parts.filter { part in part.contains { $0.isNumber } }
            mentions.inspect(
                key, value, labels: isSeatText ? labels : [], refusal: refusal("seat_ids"))
        } else {
            let isNamed =
                if isSeatText, let text = value.text { text.lowercased() != "all" } else { false }
            mentions.inspect(key, value, isCertain: isNamed, refusal: refusal("seat_ids"))
        }
    }

    private mutating func inspectRefund(
        _ key: String, _ value: JSONValue, _ refusal: (StaticString) -> Problem
    ) {
        let name = FieldName(key)
        if let limit = RefundLimit(name, value) { refundLimits.append((refusal("refund"), limit)) }
        // Treat a nested field such as `"refund": {"amount": 500}` like `"refund_amount": 500`.
        guard case .object(let members) = value, name.has(anyOf: ["refund", "amount", "fee"])
        else { return }
        let outer = name.words.joined(separator: "_")
        for member in members {
            guard let limit = RefundLimit(FieldName("\(outer)_\(member.key)"), member.value)
            else { continue }
            refundLimits.append((refusal("refund"), limit))
        }
    }

    /// Throws if a recorded field asks for less than cancelling these seats would do. An order only
    /// loses seats, so a check that has passed still holds when the command is applied.
    /// - Parameter names: nil for all seats.
    func check(cancelling names: [String]?, of order: OrderView) throws(Problem) {
        guard order.status == .confirmed || order.status == .pending else { return }
        let layout = order.event.content.layout
        let named = names?.compactMap { layout.index(ofSeat: $0) ?? layout.seat(lookingLike: $0) }
        let seats = order.seats.filter { named?.contains($0) ?? true }
        // A count below 1 counts as 1, so it never stops the cancellation of a single seat.
        for (refusal, count) in seatCounts where seats.count > max(1, count) { throw refusal }
        try mentions.check(seats, of: order.event, order, areChosen: names != nil)
        let price = names == nil ? order.amount : order.price(of: seats)
        for (refusal, limit) in refundLimits where price > 0 && limit.isBelow(price) {
            throw refusal
        }
    }
}

/// A limit on the amount to refund, which an unknown field seems to ask for.
enum RefundLimit {
    /// No refund, or a part of the price.
    case part
    /// At most this amount. `fraction` has the digits after the point, if there is a point. The
    /// amount may then be in the major unit.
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

    /// Guesses from a field's name and value. `"refund_amount": 500` is an amount. `"refund":
    /// false`, `"fee": 200` and `"refund_percent": 50` are a part. Nil if the field limits nothing.
    init?(_ name: FieldName, _ value: JSONValue) {
        let isRefund = name.has(anyOf: ["refund"])
        let isNegated = name.has(anyOf: Self.negations)
        let number = LooseAmount(value)
        let isPercent =
            name.has(anyOf: ["percent", "percentage", "pct"]) || value.text?.last == "%"
        // A name that ends in "to" or "in" isn't a limit. For example, `refund_to` names an
        // account.
        guard !["to", "in"].contains(name.words.last) else { return nil }
        if let number, !isPercent, isRefund || name.has(anyOf: ["amount"]),
            name.has(only: Self.amountWords)
        {
            self = .amount(number.whole, fraction: number.fraction)
            return
        }
        let isPart =
            if name.has(anyOf: ["fee", "penalty", "deduction"]) {
                // A fee that isn't zero keeps money back, but `fee_id` and `waive_fee` don't.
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
                // Such as `"refund": false` or `"no_refund": true`.
                name.has(only: Self.flagWords.union(Self.negations)) && flag == isNegated
            } else {
                // Such as `"refund_type": "voucher"`.
                name.has(only: ["refund", "type", "mode", "policy", "amount"])
                    && Self.partWords.contains(value.text?.lowercased() ?? "")
            }
        guard isPart else { return nil }
        self = .part
    }

    /// Whether the field asks for less than `price`, which is in minor units. `90.00` isn't below
    /// 9000.
    func isBelow(_ price: Int64) -> Bool {
        switch self {
        case .part: return true
        case .amount(let whole, let fraction):
            let centsIfMajorUnit = fraction.flatMap { Int64("\(whole)\(($0 + "0").prefix(2))") }
            return whole < price && centsIfMajorUnit != price
        }
    }
}

extension OrderView {
    /// The price of some of the order's seats. If their prices are forgotten, that of all seats.
    fileprivate func price(of seats: [SeatIndex]) -> Int64 {
        guard let holdNumber else { return amount }
        return seats.reduce(0) {
            $0 + event.content.fare(of: $1, atHold: holdNumber, own: terms?.fares ?? []).amount
        }
    }
}
