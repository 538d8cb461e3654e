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
        ], documents: [.health, .healthProblem, .healthReport])
}

private struct ReportBody: RequestBody {
    var program = WatchedProgram.mail
    var name = ""
    var problem: String?

    private static let problemBytesMax = 600

    mutating func visitFields(_ fields: inout BodyReader) {
        let programs = [WatchedProgram.backup, .mail, .webhooks, .offsite].map { ($0.rawValue, $0) }
        let rule = "must be backup, mail, webhooks or offsite"
        fields.required("program", &program, .choice(programs, rule))
        fields.required("name", &name, .id)
        fields.nullable("problem", &problem, .word)
    }

    func report(by incoming: Incoming, at now: WallTime) throws(Problem) -> HealthReport {
        let organization = incoming.organization
        let isOperator = incoming.role?.permits(.operator) == true && organization == nil
        guard program == .backup || program == .offsite ? isOperator : incoming.isBySeller else {
            throw Problem(.forbidden, "The API key's role doesn't permit this program's report.")
        }
        let detail = String(
            decoding: (problem ?? "").utf8.prefix(Self.problemBytesMax), as: UTF8.self)
        let found = HealthProblem(
            code: program.code.rawValue, organization: organization, detail: detail, since: now)
        return HealthReport(
            from: .init(program: program.rawValue, organization: organization, name: name),
            detail.isEmpty ? [] : [found])
    }
}

extension NamedSchema {
    fileprivate static let health = ResponseBody<(problems: [HealthProblem], areShown: Bool)>(
        "Health"
    ) { health, fields in
        let status = health?.problems.isEmpty == true ? "ok" : "failing"
        fields.always("status", status, as: .oneOf(["ok", "failing"]))
        fields.when(health?.areShown) { $0.list("problems", health?.problems, .healthProblem) }
    }

    fileprivate static let healthProblem = ResponseBody<HealthProblem>("HealthProblem") {
        problem, fields in
        fields.always("code", problem?.code, as: .oneOf(HealthCode.all))
        fields.always("since", problem?.since)
        fields.always("detail", problem?.detail)
    }

    fileprivate static let healthReport = NamedSchema(
        "HealthReport", examples: [("well", #"{"program": "mail", "name": "tickets"}"#)]
    ) { _ in ReportBody().schema }
}

extension Incoming {
    package var reportTaken: HTTPResponse { response(.noContent) { _ in } }

    /// The answer to `GET /health`.
    package func health(_ all: [HealthProblem]) -> HTTPResponse {
        let problems = all.filter { organization == nil || $0.organization == organization }
        let areShown = isByOrganizer || role?.permits(.monitoring) == true
        return report(.health, (problems, areShown), problems.isEmpty ? .ok : .serviceUnavailable)
    }
}
