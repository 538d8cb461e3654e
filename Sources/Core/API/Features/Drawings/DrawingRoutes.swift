import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that replace and read a venue's drawing, which says where its seats are.
    static let drawings = RouteGroup(
        routes: [
            Route(
                .setDrawing, .put, "/venues/{id}/drawing", [.id(VenueID.self)], for: .organizer,
                "Replace a venue's drawing", [.largeResponse, .hasETag],
                headers: [DescribedParameter("If-Match", .string)], body: .json(.drawing),
                answers: [.json(.ok, .drawing)],
                refusals: [.revisionMismatch, .limitExceeded, .idempotencyInProgress]
            ) { request, _ throws(Problem) in
                let venue: VenueID = try request.id(.venue)
                let body = try request.body(DrawingBody())
                return .write(
                    .setDrawing(
                        try body.drawing(of: venue, seen: request.incoming.expectedDrawing())))
            },
            Route(
                .readDrawing, .get, "/venues/{id}/drawing", [.id(VenueID.self)], for: .buyer,
                also: [.singleEventCallers, .openReads], "Read where a venue's seats are",
                [.read, .largeResponse, .hasETag],
                answers: [.json(.ok, .drawing)]
            ) { request, _ throws(Problem) in
                try request.read(.feature(.drawing(try request.id(.venue))))
            },
        ],
        documents: [.drawing, .shape],
        problem: { refusal, _ in
            if case .feature(.drawing(let error)) = refusal { error.problem } else { nil }
        },
        response: { answer, rendering in
            guard case .outcome(.feature(.drawing(let drawing))) = answer else { return nil }
            let tag = EntityTag(Layout.text(ofHash: drawing.hash))
            // A read may be cached or get 304. A `PUT` always gets the stored drawing.
            guard rendering.incoming.endpoint == .setDrawing else {
                return rendering.conditional(
                    tag, revision: nil,
                    cacheControl: rendering.configuration.cacheControl("max-age=5")
                ) { drawing.document }
            }
            return rendering.incoming.response(.ok, drawing.document) { headers in
                headers.add("Content-Type", "application/json")
                if let tag { headers.add("ETag", tag.headerValue) }
                headers.add("Cache-Control", "no-store")
            }
        })
}

extension Incoming {
    /// The hash of the drawing that the request may replace, from `If-Match`. `If-None-Match: *`
    /// means that the venue must have none yet. Nil if any drawing may be replaced.
    fileprivate func expectedDrawing() throws(Problem) -> UInt128? {
        guard let tag = head.fields.text("if-match"), tag != "*" else {
            return head.fields.text("if-none-match") == "*" ? DrawingPart.noDrawing : nil
        }
        // A proxy that compresses the drawing makes its `ETag` weak (`W/"…"`), so accept that too.
        guard let hash = tag.split(separator: "\"").last.flatMap({ Layout.hash(ofText: "\($0)") })
        else { throw DrawingRefusal.replaced.problem }
        return hash
    }
}

extension DrawingRefusal {
    fileprivate var problem: Problem {
        switch self {
        case .notFound: Problem(.notFound, "This venue has no drawing.")
        case .replaced: Problem(.revisionMismatch, "The drawing has changed since you read it.")
        case .unknownSection(let id):
            .unprocessable("seats", "or shapes name the section \"\(id)\", which this venue lacks")
        case .unknownRow(let section, let row):
            .unprocessable("seats.\(section).\(row)", "is not a row of this venue")
        case .positions(let section, let row, let given, let seats):
            .unprocessable(
                "seats.\(section).\(row)",
                "needs one position for each seat of row \(row): \(seats), not \(given)")
        case .standingShapes(let section, let given):
            .unprocessable(
                "shapes", "must have one shape for the standing section \(section), not \(given)")
        }
    }
}
