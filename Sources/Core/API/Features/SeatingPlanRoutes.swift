import HTTPProtocol
import Inventory
package import SeatingPlans

extension RouteGroup {
    /// The route that converts a seating plan's file, a CSV table or a pretix plan, into the bodies
    /// that create a venue and its drawing. It stores nothing. The organizer's page uses it as
    /// `holdfast venue check` is used in a terminal. With `event`, it also reads a seat list's
    /// prices and finds prices without effect, as `holdfast event set` does.
    static let seatingPlans = RouteGroup(
        routes: [
            Route(
                .readSeatingPlan, .post, "/seating-plans", for: .organizer,
                "Convert a table of seats or a pretix plan", [.anyNode, .largeResponse],
                body: .json(.planText), answers: [.json(.ok, .seatingPlan)],
                refusals: [.limitExceeded]
            ) { request, _ throws(Problem) in
                let body = try request.body(PlanText())
                let file = try body.file()
                let draft = try body.event?.draft(at: file.plan)
                return .respond(request.incoming.uncachedJSON(.seatingPlan, (file, draft)))
            }
        ],
        documents: [.planText, .seatingPlan, .plannedVenue, .draftPrices, .plannedPrices])
}

private struct PlanText: RequestBody {
    private var text = ""
    private(set) var event: DraftPrices?

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("text", &text, .text(.string.withExample("Row,Seat\nA,1-20")))
        fields.nullable("event", &event, .object(.init(), .draftPrices))
    }

    func file() throws(Problem) -> PlanFile {
        try readFile(text, in: "text", as: "a seating plan", or: "venue add") {
            bytes throws(PlanErrors) in try PlanFile(bytes)
        }
    }
}

/// The prices of an event that hasn't been saved yet.
private struct DraftPrices: RequestBody {
    private var currency = ""
    private var prices: [SectionPrice]?
    private var ticketTypes: TicketTypeList?
    private var categories: [SeatCategory]?
    private var seatList: String?

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("currency", &currency, CurrencyKind(isNormalized: true))
        fields.nullable("prices", &prices, PricesKind(mayBeEmpty: true))
        fields.nullable("ticket_types", &ticketTypes, TicketTypesKind())
        fields.nullable("price_categories", &categories, PriceCategoriesKind())
        fields.nullable("seat_list", &seatList, .string)
    }

    func draft(at venue: SeatingPlan) throws(Problem) -> PriceDraft {
        var draft = PriceDraft(venue: venue)
        draft.prices = prices ?? []
        draft.ticketTypes = ticketTypes?.types ?? []
        draft.categories = categories ?? []
        guard let seatList else { return draft }
        try readFile(seatList, in: "event.seat_list", as: "prices", or: "event set --prices") {
            bytes throws(PlanErrors) in try draft.read(seatList: bytes, currency: currency)
        }
        return draft
    }
}

/// Passes a file's bytes to `read`, and turns its errors into a problem with this field.
/// - Parameter command: the command that takes larger files.
private func readFile<Content>(
    _ text: String, in field: String, as kind: String, or command: String,
    _ read: ([UInt8]) throws(PlanErrors) -> Content
) throws(Problem) -> Content {
    // Enough for about 25,000 seats as pretix saves them. Reading needs many times as much memory.
    let bytesMax = 8 * 1_024 * 1_024
    // The most errors to report, because every line of a file may be wrong.
    let errorCountMax = 100
    guard text.utf8.count <= bytesMax else {
        throw Problem(
            .limitExceeded, field: field,
            "is larger than \(bytesMax >> 20) MiB; use `holdfast \(command)` for this file")
    }
    do { return try read(Array(text.utf8)) } catch {
        var problem = Problem.unprocessable(field, "can't be read as \(kind)")
        problem.errors = error.errors.prefix(errorCountMax).map {
            Problem.FieldError(field: field, message: $0.description)
        }
        throw problem
    }
}

extension PlanFile {
    /// Reads a file, and checks its drawing by the rules of `PUT /venues/{id}/drawing`.
    package init(_ bytes: [UInt8], overrides: [ColumnOverride] = []) throws(PlanErrors) {
        try self.init(bytes, overrides: overrides, drawingError: Self.drawingError)
    }

    package static let drawingError: DrawingCheck = { drawing in
        var body = DrawingBody()
        do throws(Problem) { try body.read(drawing) } catch { return error.detail }
        return nil
    }
}

extension NamedSchema {
    fileprivate static let planText = NamedSchema(
        "SeatingPlanRequest",
        examples: [("table", #"{"text": "Section,Row,Seat\nStalls,A,1-24\nStalls,B,1-26"}"#)]
    ) { _ in PlanText().schema }

    fileprivate static let plannedVenue = NamedSchema(
        "PlannedVenue",
        [.optional("name", .string), .always("sections", .list(of: .named(.newSection)))])

    fileprivate static let draftPrices = NamedSchema("DraftPrices") { _ in DraftPrices().schema }

    fileprivate static let plannedPrices = ResponseBody<PriceDraft>("PlannedPrices") {
        draft, fields in
        fields.always("prices", Prices(list: draft?.prices))
        fields.list("price_categories", draft?.pricedCategories, .shownCategory)
        fields.always("notes", draft?.notes)
        fields.always("warnings", draft?.warnings)
    }

    fileprivate static let seatingPlan = ResponseBody<(PlanFile, PriceDraft?)>("SeatingPlan") {
        subject, fields in
        let file = subject?.0
        let venue = file.map { JSONFragment($0.plan.body(name: $0.plan.name)) }
        fields.always("format", file?.format.rawValue, as: .oneOf(PlanFile.Format.self))
        fields.always("notes", file?.notes)
        fields.always("venue", venue, as: .named(.plannedVenue))
        fields.nullable("drawing", file?.plan.drawingBody, as: .named(.drawing))
        fields.optional("event", subject?.1, .plannedPrices)
    }
}
