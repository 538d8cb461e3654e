import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The route with which a buyer who has lost their tickets has them mailed again. The response
    /// doesn't say whether the address has any tickets.
    static let resending = RouteGroup(
        routes: [
            Route(
                .resendTickets, .post, "/events/{id}/resend", for: .buyer, limit: .resends,
                "Have the tickets of an email address sent again", body: .json(.resend),
                answers: [.json(.accepted, .resending)]
            ) { request, _ throws(Problem) in
                let event: EventID = try request.id(.event)
                let email = try request.body(ResendBody()).email.normalized
                return .write(.feature(.resend(ResendTickets(event: event, email: email))))
            }
        ], documents: [.resend, .resending])
}

private struct ResendBody: RequestBody {
    var email = ""

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("email", &email, .text(.string))
    }
}

extension NamedSchema {
    fileprivate static let resend = NamedSchema(
        "Resend", examples: [("lost", #"{"email": "buyer@example.com"}"#)]
    ) { _ in ResendBody().schema }

    static let resending = ResponseBody<Void>("Resending") { _, fields in
        fields.always("status", "accepted", as: .oneOf(["accepted"]))
    }
}
