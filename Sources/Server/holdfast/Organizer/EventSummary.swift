import HTTPProtocol

/// An event for people, a line for each thing.
struct EventSummary {
    let text: String

    /// - Parameter seats: how many are in which state.
    init(_ event: JSONValue, _ seats: JSONValue?) {
        let currency = Currency(event["currency"]?.text ?? "")
        func word(_ key: String, _ none: String) -> String { event[key]?.text ?? none }
        var lines = [
            ("event", word("event_id", "")), ("name", word("name", "")),
            ("venue", word("venue_id", "")), ("status", word("status", "")),
            ("starts", word("starts_at", "")), ("on sale", word("on_sale_at", "immediately")),
            ("off sale", word("off_sale_at", "no end")),
        ]
        if let end = event["ends_at"]?.text { lines.insert(("ends", end), at: 5) }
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
}

extension JSONValue {
    /// The members of an object; none of anything else.
    var members: [Member] {
        guard case .object(let members) = self else { return [] }
        return members
    }
}
