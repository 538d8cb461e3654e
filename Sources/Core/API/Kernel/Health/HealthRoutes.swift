package import HTTPProtocol
import Primitives
package import Wire

extension RouteGroup {
    static let health = RouteGroup(
        routes: [
            Route(
                .listProblems, .get, "/health", for: .open, "Check whether somebody has to act",
                [.forOperatorsPage],
                answers: [.json(.ok, .health), .json(.serviceUnavailable, .health)]
            ) { _, _ in .health(nil) },
            Route(
                .reportHealth, .post, "/health/reports", for: .sellerOrOperator,
                "Say how the mail, webhook, backup or off-site program is", [.anyNode],
                body: .json(.healthReport), answers: [.empty]
            ) { request, _ throws(Problem) in
                let body = try request.body(ReportBody())
                return .health(try body.report(by: request.incoming, at: request.now))
            },
        ], documents: [.health, .healthIncident, .healthReport])
}

private struct ReportBody: RequestBody {
    var program = WatchedProgram.mail
    var name = ""
    var incident: String?

    private static let incidentBytesMax = 600

    mutating func visitFields(_ fields: inout BodyReader) {
        let programs = [WatchedProgram.backup, .mail, .webhooks, .offsite].map { ($0.rawValue, $0) }
        let rule = "must be backup, mail, webhooks or offsite"
        fields.required("program", &program, .choice(programs, rule))
        fields.required("name", &name, .id)
        fields.nullable("problem", &incident, .word)
    }

    func report(by incoming: Incoming, at now: WallTime) throws(Problem) -> HealthReport {
        let organization = incoming.organization
        let isOperator = incoming.role?.permits(.operator) == true && organization == nil
        guard program == .backup || program == .offsite ? isOperator : incoming.isBySeller else {
            throw Problem(.forbidden, "The API key's role doesn't permit this program's report.")
        }
        let detail = String(
            decoding: (incident ?? "").utf8.prefix(Self.incidentBytesMax), as: UTF8.self)
        let found = Incident(
            code: program.code.rawValue, organization: organization, detail: detail, since: now)
        return HealthReport(
            from: .init(program: program.rawValue, organization: organization, name: name),
            detail.isEmpty ? [] : [found])
    }
}

extension NamedSchema {
    fileprivate static let health = ResponseBody<(incidents: [Incident], areShown: Bool)>(
        "Health"
    ) { health, fields in
        let status = health?.incidents.isEmpty == true ? "ok" : "failing"
        fields.always("status", status, as: .oneOf(["ok", "failing"]))
        fields.when(health?.areShown) { $0.list("problems", health?.incidents, .healthIncident) }
    }

    fileprivate static let healthIncident = ResponseBody<Incident>("HealthProblem") {
        incident, fields in
        fields.always("code", incident?.code, as: .oneOf(HealthCode.all))
        fields.always("since", incident?.since)
        fields.always("detail", incident?.detail)
    }

    fileprivate static let healthReport = NamedSchema(
        "HealthReport", examples: [("well", #"{"program": "mail", "name": "tickets"}"#)]
    ) { _ in ReportBody().schema }
}

extension Incoming {
    package var reportTaken: HTTPResponse { response(.noContent) { _ in } }

    /// The answer to `GET /health`.
    package func health(_ all: [Incident]) -> HTTPResponse {
        let incidents = all.filter { organization == nil || $0.organization == organization }
        let areShown = isByOrganizer || role?.permits(.monitoring) == true
        return report(.health, (incidents, areShown), incidents.isEmpty ? .ok : .serviceUnavailable)
    }
}
