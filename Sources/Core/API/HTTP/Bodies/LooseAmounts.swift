// Handles amounts that aren't JSON integers, such as `"1500"` from a form or `15.0` from a program
// with floating point. Such a loose amount may be in the minor unit (cents) or the major unit
// (euros), so it is never charged or refunded. It is only compared with the real amount, to find
// out whether ignoring it would cost somebody money.

import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// An amount whose unit isn't known.
struct LooseAmount {
    let whole: Int64
    /// The digits after the point. Nil if there is no point.
    var fraction: Substring?

    /// Whether this equals `amount`, which is in minor units, if it is read in either unit. For
    /// example, `1500`, `15` and `15.00` all match 1500 EUR cents, but `15.5` doesn't.
    func matches(_ amount: Int64, _ currency: String) -> Bool {
        let digits = fraction ?? ""
        let decimals = currencyDecimals(currency)
        guard digits.dropFirst(decimals).allSatisfy({ $0 == "0" }) else { return false }
        // The fraction, padded to the currency's decimals: `50` for 15.5 EUR.
        let minor = (digits + String(repeating: "0", count: decimals)).prefix(decimals)
        let matchesInMinorUnit = whole == amount && minor.allSatisfy { $0 == "0" }
        let matchesInMajorUnit = Int64("\(whole)\(minor)") == amount
        return matchesInMinorUnit || matchesInMajorUnit
    }
}

extension LooseAmount {
    /// From a number, or a text such as `15.00`, `€15` or `15,00 EUR`.
    init?(_ value: JSONValue) {
        switch value {
        case .integer(let number): self.init(whole: number)
        case .number(let text), .string(let text):
            let rest = text.drop { $0.isCurrencySymbol || $0 == " " }
            let digits = rest.prefix { $0.isNumber || "-.,".contains($0) }
            let parts = digits.split { $0 == "." || $0 == "," }
            // Allow only as much text after the number as a currency's code takes.
            guard rest.count - digits.count <= " EUR".count,
                let whole = parts.first.flatMap({ Int64($0) })
            else { return nil }
            self.init(whole: whole, fraction: parts.count > 1 ? parts[1] : nil)
        case .object, .array, .boolean, .null: return nil
        }
    }
}

// MARK: expected_amount

/// The value of `expected_amount`, with which a client says what it believes the price to be.
enum ExpectedAmount {
    case exact(Int64)
    /// A text of digits, or a number with a zero fraction.
    indirect case loose(Int64, problem: Problem)
}

struct ExpectedAmountKind: FieldKind {
    var schema: Schema { .integer(-Int64.max...Int64.max) }

    func read(_ body: inout BodyReader) throws(JSONError) -> ExpectedAmount {
        let start = body.json
        do { return .exact(try body.json.integer(in: -Int64.max...Int64.max)) } catch {
            body.json = start
            guard let number = (try? body.json.value()).flatMap(Self.wholeNumber) else {
                throw error
            }
            return .loose(number, problem: Problem(error))
        }
    }

    /// Returns the value of `"1500"`, `1500.0` or `1.5E3`, or nil if it isn't a whole number. A
    /// number that is too large becomes `Int64.max`, which matches no real amount either.
    private static func wholeNumber(_ value: JSONValue) -> Int64? {
        if let text = value.text, !text.isEmpty, text.utf8.allSatisfy({ 0x30...0x39 ~= $0 }) {
            return Int64(text) ?? .max
        }
        guard case .number(let text) = value else { return nil }
        // Java writes 10000000.0 as 1.0E7.
        let parts = text.split { $0 == "e" || $0 == "E" }
        guard let exponent = parts.count == 1 ? 0 : Int16(parts[1]) else { return nil }
        // How far the exponent moves the point beyond the last digit: 2 for `1.5E3`.
        let shift = Int(exponent) - parts[0].drop { $0 != "." }.dropFirst().count
        let digits = parts[0].filter { $0 != "." } + String(repeating: "0", count: max(0, shift))
        let fractionCount = max(0, -shift)
        guard digits.suffix(fractionCount).allSatisfy({ $0 == "0" }) else { return nil }
        let whole = digits.dropLast(fractionCount)
        return whole.isEmpty ? 0 : Int64(whole).map { max($0, -.max) } ?? .max
    }
}

/// The progress of comparing a loose `expected_amount` with the real amount.
///
/// For example, the core gets `"20"` as 20, and refuses it, because the hold costs 2000. That is
/// the same in the major unit, so the request is decoded again, and now expects 2000.
enum AmountComparison {
    /// The core is about to compare this number with the real amount.
    case pending(Int64)
    /// The comparison is over. The command now expects this amount, or any amount if it is nil.
    case done(Int64?)
}

extension Request {
    /// Returns the amount that the core must find for the command to succeed, or nil for any
    /// amount.
    /// - Parameter applies: false if the request moves no money.
    mutating func expectedAmount(
        _ sent: ExpectedAmount?, applies: Bool = true
    ) throws(Problem) -> Int64? {
        switch sent {
        case nil: return nil
        case .exact(let amount)?:
            guard applies else { return nil }
            // If some nodes are too old to know this field, the request is decoded again without
            // it.
            incoming.decoding.newField = "expected_amount"
            return amount
        case .loose(let number, let problem)?:
            if incoming.decoding.comparison == nil {
                incoming.decoding.comparison = applies ? .pending(number) : .done(nil)
                incoming.decoding.ignored.addInvalid("expected_amount", problem, wasAccepted: true)
            }
            let isStrict = incoming.head.fields.prefersStrictHandling
            if case .done(let amount)? = incoming.decoding.comparison {
                if isStrict { throw problem }
                return amount
            }
            // The core has yet to compare. With `Prefer: handling=strict`, the request is rejected
            // afterwards in any case, so the command expects an impossible amount and changes
            // nothing.
            return isStrict ? -Int64.max : number
        }
    }
}

extension Incoming {
    /// Returns the request to decode again now that the core has answered the comparison, or nil if
    /// the answer goes to the client.
    func comparing(_ number: Int64, with answer: Answer) -> Incoming? {
        var incoming = self
        incoming.decoding.comparison = .done(nil)
        // Some nodes are too old to compare amounts, so send the command again without one.
        if case .unavailable(.membersAreOlder) = answer { return incoming }
        guard case .outcome(.refused(.amountChanged(let amount, let currency))) = answer else {
            // The core hasn't rejected the amount. Only strict handling decodes the request again,
            // in order to reject the field's form.
            return answer.isFinal && head.fields.prefersStrictHandling ? incoming : nil
        }
        incoming.decoding.comparison = .done(amount)
        // An exchange for cheaper seats has a negative amount, and nothing to pay, so 0 matches.
        let meansSameAmount =
            number == max(0, amount) || LooseAmount(whole: number).matches(amount, currency)
        return meansSameAmount ? incoming : nil
    }
}
