import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Formats an event for `holdfast event show` and similar commands, with one fact on each line.
struct EventSummary {
    let text: String

    /// - Parameter seats: the number of seats in each state.
    init(_ event: JSONValue, _ seats: JSONValue?) {
        let currency = event.currency
        func field(_ key: String, _ none: String) -> String { event[key]?.text ?? none }
        let zone = event["time_zone"]?.text
        func time(_ key: String, _ none: String) -> String {
            event[key]?.text.map { Self.withLocalTime($0, in: zone) } ?? none
        }
        var lines = [
            ("event", field("event_id", "")), ("name", field("name", "")),
            ("venue", field("venue_id", "")), ("status", field("status", "")),
            ("starts", time("starts_at", "")), ("on sale", time("on_sale_at", "immediately")),
            ("off sale", time("off_sale_at", "no end")),
        ]
        if event["ends_at"]?.text != nil { lines.insert(("ends", time("ends_at", "")), at: 5) }
        if event["cancel_at"]?.text != nil {
            lines.insert(("cancel at", time("cancel_at", "")), at: 4)
        }
        if let zone { lines.insert(("time zone", zone), at: 3) }
        func addPrices(of owner: JSONValue) {
            for price in owner["prices"]?.members ?? [] {
                let amount = price.value.integer.map(currency.text) ?? ""
                let section = price.key == "*" ? "all else" : price.key.isEmpty ? "-" : price.key
                lines.append(("price", "\(amount) \(currency.code)  \(section)"))
            }
        }
        addPrices(of: event)
        if case .array(let types)? = event["ticket_types"] {
            for type in types {
                lines.append(("type", "\(type["id"]?.text ?? "")  \(type["name"]?.text ?? "")"))
                addPrices(of: type)
            }
        }
        if let number = event["max_seats_per_user"]?.integer {
            lines.append(("each user", "at most \(number) seats"))
        }
        if let refunds = event["refunds"] {
            let (done, due) = (refunds["done"]?.integer ?? 0, refunds["due"]?.integer ?? 0)
            lines.append(("refunds", "\(done) done, \(due) due"))
        }
        let counts = (seats?.members ?? []).map { "\($0.value.integer ?? 0) \($0.key)" }
        if !counts.isEmpty { lines.append(("seats", counts.joined(separator: ", "))) }
        text = factList(lines)
    }

    static func withLocalTime(_ text: String, in zone: String?) -> String {
        guard let zone, let time = WallTime(rfc3339: Array(text.utf8)),
            let local = localTime(time, in: zone)
        else { return text }
        return "\(text)  (\(local))"
    }
}

extension JSONValue {
    /// An object's members. Empty for any other value.
    var members: [Member] {
        guard case .object(let members) = self else { return [] }
        return members
    }
}
