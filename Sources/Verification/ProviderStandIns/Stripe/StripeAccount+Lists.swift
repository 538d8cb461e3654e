import HTTPProtocol
import Primitives

/// The lists and the search of our test double of Stripe. Lists have the newest object first
/// (docs.stripe.com/api/pagination).
extension StripeAccount {
    private static let eventLifetime = Milliseconds.seconds(30 * 24 * 3_600)
    /// The delay before a search finds a new object. At Stripe, it is usually shorter, but
    /// sometimes an hour.
    private static let searchLag = Milliseconds.seconds(60)

    func listIntents(_ parameters: StripeParameters) throws(StripeProblem) -> JSONFragment {
        let period = try StripePeriod(parameters)
        return try StripePage(parameters).json(intents, "/v1/payment_intents") { intent in
            period.contains(intent.createdAt) ? intent.json : nil
        }
    }

    func listRefunds(_ parameters: StripeParameters) throws(StripeProblem) -> JSONFragment {
        let period = try StripePeriod(parameters)
        let intent = parameters.text("payment_intent")
        let charge = parameters.text("charge")
        return try StripePage(parameters).json(refunds, "/v1/refunds") { refund in
            guard period.contains(refund.createdAt), intent == nil || refund.intent == intent,
                charge == nil || refund.charge == charge
            else { return nil }
            return refund.json
        }
    }

    func listSessions(_ parameters: StripeParameters) throws(StripeProblem) -> JSONFragment {
        let period = try StripePeriod(parameters)
        let intent = parameters.text("payment_intent")
        let status = parameters.text("status")
        return try StripePage(parameters).json(sessions, "/v1/checkout/sessions") { session in
            guard period.contains(session.createdAt), intent == nil || session.intent == intent,
                status == nil || session.state.rawValue == status
            else { return nil }
            return session.json()
        }
    }

    func listDisputes(_ parameters: StripeParameters) throws(StripeProblem) -> JSONFragment {
        let intent = parameters.text("payment_intent")
        return try StripePage(parameters).json(disputes, "/v1/disputes") { dispute in
            intent == nil || dispute.intent == intent ? dispute.json() : nil
        }
    }

    func event(_ id: String, at now: WallTime) throws(StripeProblem) -> StripeEvent {
        guard let event = events[id], now - event.createdAt <= Self.eventLifetime else {
            throw .missing("event", id)
        }
        return event
    }

    func listEvents(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let parameters = call.parameters
        let period = try StripePeriod(parameters)
        var types = parameters["types"]?.formElements?.compactMap(\.text) ?? []
        if let type = parameters.text("type") { types.append(type) }
        let delivered = parameters.flag("delivery_success")
        return try StripePage(parameters).json(events, "/v1/events") { event in
            guard period.contains(event.createdAt),
                call.time - event.createdAt <= Self.eventLifetime,
                types.isEmpty || types.contains(event.kind.rawValue),
                delivered == nil || delivered == !event.isPending
            else { return nil }
            return event.json
        }
    }

    /// Finds intents by one member of their metadata: `metadata['order']:'7'`.
    func searchIntents(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let text = (call.parameters.text("query") ?? "").replacing("\"", with: "'")
        let parts = text.split(separator: "'", omittingEmptySubsequences: false)
        guard parts.count == 5, parts[0] == "metadata[", parts[2] == "]:", parts[4].isEmpty else {
            throw .invalidParameter(
                "query", "Searches are of the form metadata['key']:'value' here.")
        }
        let searchableUntil = call.time.rawValue - Self.searchLag.rawValue
        return try StripePage(call.parameters).json(intents, "/v1/payment_intents/search") {
            $0.createdAt.rawValue <= searchableUntil
                && $0.metadata[String(parts[1])] == String(parts[3])
                ? $0.json : nil
        }
    }
}

/// The parameter `created`: a time or a range of times, in seconds.
private struct StripePeriod {
    private enum Limit: String {
        case after = "gt"
        case from = "gte"
        case before = "lt"
        case to = "lte"
    }

    private var limits: [(kind: Limit, time: Int64)] = []

    init(_ parameters: StripeParameters) throws(StripeProblem) {
        guard let value = parameters["created"] else { return }
        // A single time is a range that begins and ends there.
        var members = [JSONValue.Member("gte", value), JSONValue.Member("lte", value)]
        if case .object(let given) = value { members = given }
        for member in members {
            guard let time = member.value.text.flatMap({ Int64($0) }),
                let kind = Limit(rawValue: member.key)
            else {
                throw .invalidParameter(
                    "created", "created has times in seconds: gt, gte, lt, lte.")
            }
            limits.append((kind, time))
        }
    }

    func contains(_ time: WallTime) -> Bool {
        let seconds = time.rawValue / 1_000
        return limits.allSatisfy { limit in
            switch limit.kind {
            case .after: seconds > limit.time
            case .from: seconds >= limit.time
            case .before: seconds < limit.time
            case .to: seconds <= limit.time
            }
        }
    }
}

/// The part of a list that a request wants.
private struct StripePage {
    private let limit: Int
    private let startingAfter: String?
    private let endingBefore: String?
    private let isSearch: Bool

    init(_ parameters: StripeParameters) throws(StripeProblem) {
        let limit = parameters.integer("limit") ?? 10
        guard (1...100).contains(limit) else {
            throw .invalidParameter("limit", "limit must be between 1 and 100.")
        }
        self.limit = Int(limit)
        isSearch = parameters["query"] != nil
        startingAfter = parameters.text(isSearch ? "page" : "starting_after")
        endingBefore = parameters.text("ending_before")
    }

    /// Returns one page of the records for which `show` returns a value.
    func json<Row>(
        _ records: Records<Row>, _ url: String, show: (Row) -> JSONFragment?
    ) throws(StripeProblem) -> JSONFragment {
        var rows: [(id: String, json: JSONFragment)] = []
        // Collects up to one row more than the limit, which shows that there is another page.
        func take(_ row: Row) -> Bool {
            if let json = show(row) { rows.append((row.id, json)) }
            return rows.count <= limit
        }
        if let endingBefore {
            let slot = try slot(endingBefore, records, "ending_before")
            for row in records.rows[(slot + 1)...] where !take(row) { break }
        } else {
            let slot = try startingAfter.map { id throws(StripeProblem) in
                try self.slot(id, records, "starting_after")
            }
            for row in records.rows[..<(slot ?? records.rows.count)].reversed()
            where !take(row) { break }
        }
        let hasMore = rows.count > limit
        if hasMore { rows.removeLast() }
        if endingBefore != nil { rows.reverse() }
        return render(rows, url, hasMore: hasMore)
    }

    private func slot<Row>(
        _ id: String, _ records: Records<Row>, _ parameter: String
    ) throws(StripeProblem) -> Int {
        guard let slot = records.slot(of: id) else {
            throw .missing("object", id, parameter: parameter)
        }
        return slot
    }

    private func render(
        _ rows: [(id: String, json: JSONFragment)], _ url: String, hasMore: Bool
    ) -> JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { page in
            page.field("object", isSearch ? "search_result" : "list")
            page.field("url", url)
            page.field("has_more", hasMore)
            if isSearch { page.field("next_page", hasMore ? rows.last?.id : nil) }
            page.array("data") { data in
                for row in rows { data.element(row.json) }
            }
        }
        return JSONFragment(bytes)
    }
}
