import HTTPProtocol
package import SeatingPlans

extension RouteGroup {
    /// The route that converts a seating plan's file, a CSV table or a pretix plan, into the bodies
    /// that create a venue and its drawing. It stores nothing. The organizer's page uses it as
    /// `holdfast venue check` is used in a terminal.
    static let seatingPlans = RouteGroup(
        routes: [
            Route(
                .readSeatingPlan, .post, "/seating-plans", for: .organizer,
                "Convert a table of seats or a pretix plan", [.anyNode, .largeResponse],
                body: .json(.planText), answers: [.json(.ok, .seatingPlan)],
                refusals: [.limitExceeded]
            ) { request, _ throws(Problem) in
                let file = try request.body(PlanText()).file()
                return .respond(request.incoming.uncachedJSON(.seatingPlan, file))
            }
        ],
        documents: [.planText, .seatingPlan, .plannedVenue])
}

private struct PlanText: RequestBody {
    /// Enough for about 25,000 seats as pretix saves them. Reading needs many times as much memory.
    private static let bytesMax = 8 * 1_024 * 1_024
    /// The most errors to report, because every line of a file may be wrong.
    private static let errorCountMax = 100

    private var text = ""

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("text", &text, .text(.string.withExample("Row,Seat\nA,1-20")))
    }

    func file() throws(Problem) -> PlanFile {
        guard text.utf8.count <= Self.bytesMax else {
            throw Problem(
                .limitExceeded, field: "text",
                "is larger than \(Self.bytesMax >> 20) MiB; use `holdfast venue add` for this file")
        }
        do { return try PlanFile(Array(text.utf8)) } catch {
            var problem = Problem.unprocessable("text", "can't be read as a seating plan")
            problem.errors = error.errors.prefix(Self.errorCountMax).map {
                Problem.FieldError(field: "text", message: $0.description)
            }
            throw problem
        }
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

    fileprivate static let seatingPlan = ResponseBody<PlanFile>("SeatingPlan") { file, fields in
        let venue = file.map { JSONFragment($0.plan.body(name: $0.plan.name)) }
        fields.always("format", file?.format.rawValue, as: .oneOf(PlanFile.Format.self))
        fields.always("notes", file?.notes)
        fields.always("venue", venue, as: .named(.plannedVenue))
        fields.nullable("drawing", file?.plan.drawingBody, as: .named(.drawing))
    }
}
