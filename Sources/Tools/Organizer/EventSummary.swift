import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// Formats an event for `holdfast event show` and similar commands, with one fact on each line.
struct EventSummary {
    let text: String

    /// - Parameter seats: the number of seats in each state.
    init(_ event: EventOverview, _ seats: JSONValue?) {
        func local(_ time: RecordedTime) -> String { Self.withLocalTime(time, in: event.timeZone) }
        var lines = [("event", event.id ?? ""), ("name", event.name ?? "")]
        lines.append(("venue", event.venue ?? ""))
        if let zone = event.timeZone { lines.append(("time zone", zone)) }
        lines.append(("status", event.status?.description ?? ""))
        if let time = event.cancelAt { lines.append(("cancel at", local(time))) }
        lines.append(("starts", local(event.startsAt)))
        if let zone = event.timeZone, let move = LocalStart(of: event, becoming: zone) {
            lines.append(("sold for", move.meant.text))
        }
        if let time = event.endsAt { lines.append(("ends", local(time))) }
        lines.append(("on sale", event.onSaleAt.map(local) ?? "immediately"))
        lines.append(("off sale", event.offSaleAt.map(local) ?? "with the show's end"))
        func add(_ prices: [EventOverview.Price]) {
            for price in prices {
                let amount = price.amount.map(event.currency.text) ?? ""
                let section = price.section == "*" ? "all else" : price.section.nonEmpty ?? "-"
                lines.append(("price", "\(amount) \(event.currency.code)  \(section)"))
            }
        }
        add(event.prices)
        for category in event.priceCategories {
            let price =
                category.price.map { "\(event.currency.text($0)) \(event.currency.code)" } ?? "-"
            let id = category.id == category.name ? "" : " (\(category.id))"
            let color = category.color.map { "  \($0)" } ?? ""
            lines.append(("category", "\(price)  \(category.name)\(id)\(color)"))
        }
        for type in event.ticketTypes {
            lines.append(("type", "\(type.id ?? "")  \(type.name ?? "")"))
            add(type.prices)
        }
        if let number = event.seatsPerUserMax {
            lines.append(("each user", "at most \(number) seats"))
        }
        if let refunds = event.refunds {
            lines.append(("refunds", "\(refunds.done) done, \(refunds.due) due"))
        }
        let counts = (seats?.members ?? []).map { "\($0.value.integer ?? 0) \($0.key)" }
        if !counts.isEmpty { lines.append(("seats", counts.joined(separator: ", "))) }
        text = factList(lines)
    }

    static func withLocalTime(_ time: RecordedTime, in zone: String?) -> String {
        guard let zone, let wallTime = time.wallTime,
            let local = LocalTime.all([wallTime], in: zone)?[0]
        else { return time.description }
        return "\(time)  (\(local.text))"
    }
}

extension JSONValue {
    /// An object's members. Empty for any other value.
    var members: [Member] {
        guard case .object(let members) = self else { return [] }
        return members
    }
}
