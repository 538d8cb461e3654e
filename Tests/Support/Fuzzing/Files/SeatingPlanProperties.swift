import Inventory
import API
import SeatingPlans

/// Seating plans, in the files that people really have.
enum SeatingPlanProperties {
    static func check(_ input: [UInt8]) throws(BrokenProperty) -> Verdict {
        try checkAsOtherTables(input)
        let file: PlanFile
        do {
            file = try PlanFile(input)
        } catch {
            try require(!error.errors.isEmpty, "a refusal has a reason")
            try requireCanBeShown(error.errors.map(\.description))
            return .refused
        }
        try requireCanBeShown(file.notes)
        let plan = file.plan
        // Reading a large hall back would take longer than the time limit for one input.
        guard plan.counts.seats <= 20_000 else { return .accepted }
        let body = plan.body(name: "Hall")
        let again = try? PlanFile(body)
        try require(again?.format == .venue, "a body is one")
        try require(again?.plan.sections == plan.sections, "a body says the same as its file")
        try require((plan.drawing == nil) == (plan.drawingBody == nil), "every seat is drawn")
        try checkIsVenue(plan)
        return .accepted
    }

    private static let hall = try? PlanFile(
        Array("Section,Row,Seat\nStalls,A,1-20\nStalls,B,1-20".utf8)
    ).plan

    /// The same reader opens lists of prices and of orders.
    private static func checkAsOtherTables(_ input: [UInt8]) throws(BrokenProperty) {
        guard var draft = hall.map(PriceDraft.init) else { throw BrokenProperty("the hall is one") }
        do throws(PlanErrors) {
            _ = try Spreadsheet(input, choices: [], exportColumns: ["Row"]) { name, _ in (name, 0) }
        } catch {
            try requireCanBeShown(error.errors.map(\.description))
        }
        draft.prices = [SectionPrice(section: "*", amount: 1)]
        do { try draft.read(seatList: input, currency: "EUR") } catch {
            return try requireCanBeShown(error.errors.map(\.description))
        }
        try requireCanBeShown(draft.notes + draft.warnings)
        try require(draft.prices.allSatisfy { $0.amount >= 0 }, "no price is negative")
    }

    /// A terminal obeys control characters.
    private static func requireCanBeShown(_ texts: [String]) throws(BrokenProperty) {
        let isPlain = texts.joined().unicodeScalars.allSatisfy { $0.value >= 0x20 }
        try require(isPlain, "a terminal can show what is said of a file")
    }

    /// The nodes accept every plan that was accepted here.
    private static func checkIsVenue(_ plan: SeatingPlan) throws(BrokenProperty) {
        let sections = plan.sections.compactMap { section -> LayoutSection? in
            guard case .rows(let rows) = section.content else { return nil }
            return LayoutSection(
                id: section.id, name: section.name, color: section.color,
                rows: rows.map { row in
                    let labels = row.places.compactMap { place in
                        if case .seat(let label, _) = place { label } else { nil }
                    }
                    return LayoutRow(id: row.id, seats: .labels(labels))
                })
        }
        guard !sections.isEmpty else { return }
        do { try Layout.validate(sections) } catch {
            throw BrokenProperty("a venue can't have it: \(error)")
        }
    }
}
