package import HTTPProtocol
package import Primitives
import Wire

extension RouteGroup {
    /// `GET /health`, which lists the incidents that an operator has to act on, and the route on
    /// which the daemons for mail, webhooks and backups report their own.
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
        ], documents: [.health, .healthIncident, .webhookSender, .healthReport])
}

/// The body of `POST /health/reports`.
private struct ReportBody: RequestBody {
    var program = WatchedProgram.mail
    var name = ""
    var incident: String?
    /// The time of the oldest change that the receiver of webhooks hasn't accepted.
    var oldestChange: WallTime?
    var standby: StandbyBody?

    private static let incidentBytesMax = 600
    private static let webhookDelayMax = Milliseconds.seconds(300)

    mutating func visitFields(_ fields: inout BodyReader) {
        let programs = [WatchedProgram.backup, .mail, .webhooks, .offsite].map { ($0.rawValue, $0) }
        let rule = "must be backup, mail, webhooks or offsite"
        fields.required("program", &program, .choice(programs, rule))
        fields.required("name", &name, .id)
        fields.nullable("problem", &incident, .string)
        fields.optional("oldest_change_at", &oldestChange, .time)
        fields.optional("standby", &standby, .object(StandbyBody()))
    }

    func check() throws(Problem) {
        guard program != .webhooks, standby != nil || oldestChange != nil else { return }
        throw .unprocessable(
            standby == nil ? "oldest_change_at" : "standby", "is only for the program webhooks")
    }

    func report(by incoming: Incoming, at now: WallTime) throws(Problem) -> HealthReport {
        let organization = incoming.organization
        let isOperator = incoming.role?.permits(.operator) == true && organization == nil
        let needsOperator = program == .backup || program == .offsite
        guard needsOperator ? isOperator : incoming.isBySeller else {
            throw Problem(.forbidden, "The API key's role doesn't permit this program's report.")
        }
        if let standby {
            return StandbyReport(
                name: name, receiver: standby.receiver, state: standby.state,
                cursor: standby.cursor, start: standby.start
            ).healthReport(by: incoming.caller, of: organization)
        }
        var found: [(code: HealthCode, detail: String)] = []
        let detail = String(
            decoding: (incident ?? "").utf8.prefix(Self.incidentBytesMax), as: UTF8.self)
        if !detail.isEmpty { found.append((program.code, detail)) }
        if let oldestChange, oldestChange + Self.webhookDelayMax <= now {
            let advice =
                "Webhooks are more than five minutes behind. Repair the receiver, make it faster, "
                + "or raise --at-once."
            found.append((.webhooksBehind, advice))
        }
        return HealthReport(
            from: .init(program: program.rawValue, organization: organization, name: name),
            found.map {
                Incident(
                    code: $0.code.rawValue, organization: organization, detail: $0.detail,
                    since: now)
            })
    }
}

/// The state of one of several webhook senders. See `StandbyReport`.
private struct StandbyBody: RequestBody {
    var receiver = ""
    var state = StandbyReport.State.waiting
    var cursor: String?
    var start: String?

    mutating func visitFields(_ fields: inout BodyReader) {
        let states = StandbyReport.State.allCases.map { ($0.rawValue, $0) }
        let rule = "must be waiting, sending, stalled, stopped or left"
        fields.required("receiver", &receiver, .id)
        fields.required("state", &state, .choice(states, rule))
        fields.nullable("cursor", &cursor, .id)
        fields.nullable("start", &start, .id)
    }
}

private struct HealthView {
    let incidents: [Incident]
    let showsIncidents: Bool
    let standbys: [StandbyReport]
}

extension NamedSchema {
    fileprivate static let health = ResponseBody<HealthView>("Health") { health, fields in
        let status = health?.incidents.isEmpty == true ? "ok" : "failing"
        fields.always("status", status, as: .oneOf(["ok", "failing"]))
        fields.when(health?.showsIncidents) {
            $0.list("problems", health?.incidents, .healthIncident)
        }
        fields.when(health?.standbys.isEmpty == false) {
            $0.list("webhook_senders", health?.standbys, .webhookSender)
        }
    }

    fileprivate static let webhookSender = ResponseBody<StandbyReport>("WebhookSender") {
        report, fields in
        fields.always("name", report?.name)
        fields.always("receiver", report?.receiver)
        fields.always("state", report?.state.rawValue, as: .oneOf(StandbyReport.State.self))
        fields.always("age_ms", report?.age.rawValue)
        fields.optional("cursor", report?.cursor)
        fields.optional("start", report?.start)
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
    /// The response to `POST /health/reports`.
    package var reportAcceptedResponse: HTTPResponse { response(.noContent) { _ in } }

    /// The answer to `GET /health`.
    package func health(_ board: HealthBoard, at now: MonotonicTime) -> HTTPResponse {
        // Everybody gets the status, but only organizers and monitoring get the list. An
        // organization's key sees only its own incidents.
        let view = HealthView(
            incidents: board.incidents(at: now).filter {
                organization == nil || $0.organization == organization
            }, showsIncidents: isByOrganizer || role?.permits(.monitoring) == true,
            standbys: caller == .anonymous ? [] : board.standbys(of: caller, at: now))
        return uncachedJSON(.health, view, view.incidents.isEmpty ? .ok : .serviceUnavailable)
    }
}
