package import HTTPProtocol
import NodeCore
import Primitives

extension RouteGroup {
    /// Calls for load balancers, monitoring and programs.
    static let probes = RouteGroup(
        routes: [
            Route(
                .health, .get, "/healthz", for: .open, "Check whether the node is running",
                answers: [.json(.ok, .probe)]
            ) { request, _ in
                .respond(request.incoming.report(.probe, ("alive", [])))
            },
            Route(
                .readiness, .get, "/readyz", for: .open,
                "Check whether the node can serve requests",
                answers: [.json(.ok, .probe)], refusals: [.notReady]
            ) { _, _ in .submit(.administer(.status)) },
            Route(
                .leadership, .get, "/leaderz", for: .open, "Check whether the node is the leader",
                answers: [.json(.ok, .probe)], refusals: [.notLeader]
            ) { _, _ in .submit(.administer(.status)) },
            Route(
                .metrics, .get, "/metrics", for: .monitoring, "Read metrics for Prometheus",
                [.long, .forOperatorsPage], answers: [.other("text/plain")]
            ) { _, _ in .metrics },
            Route(
                .readLastDay, .get, "/metrics/day", for: .monitoring,
                "Read what this node saw in each minute of the last day",
                [.long, .forOperatorsPage], answers: [.json(.ok, .lastDay)]
            ) { _, _ in .metrics },
            Route(
                .readDescription, .get, "/openapi.json", for: .open, "Read this description",
                [.long, .tagged], answers: [.other("application/json", Schema("object"))]
            ) { _, _ in .description },
        ],
        documents: [.probe, .impairment, .lastDay, .minute])
}

extension NamedSchema {
    fileprivate static let lastDay = ResponseBody<JSONFragment>("LastDay") { minutes, fields in
        fields.always("minutes", minutes, as: .list(of: .named(.minute)))
    }

    /// The node passes these in as JSON.
    fileprivate static let minute = NamedSchema(
        "Minute",
        [
            .always("at", .time), .always("led_ms", .map(to: .count)),
            .always("leaderless_ms", .count), .always("holds", .count),
            .always("refusals", .count), .always("payments", .count),
            .always("hold_p99_ms", .count.orNull),
        ])

    /// A node that can do part of its work is ready. Otherwise full disks would also stop payments,
    /// releases and reads. The body says what doesn't work.
    fileprivate static let probe = ResponseBody<(status: String, faults: [Impairment])>("Probe") {
        probe, fields in
        fields.always("status", probe?.status)
        fields.when(probe?.faults != []) { $0.list("impairments", probe?.faults, .impairment) }
    }
}

extension Rendering {
    /// `/cluster/status`, `/readyz` and `/leaderz` all use the core's status.
    func status(_ status: StatusView) -> HTTPResponse {
        if incoming.endpoint == .leadership {
            // A leader that was suspended may not know yet that another node leads.
            return status.role == .leader && isReady(status)
                ? incoming.report(.probe, ("leader", status.impairments))
                : incoming.problemResponse(Problem(.notLeader, "This node is not the leader."))
        }
        if incoming.endpoint == .readiness {
            let reason =
                status.isRemoved
                ? "This node was removed from the cluster." : "This node is still catching up."
            let reasons = [reason] + status.impairments.map(\.detail)
            return isReady(status)
                ? incoming.report(.probe, ("ready", status.impairments))
                : incoming.problemResponse(Problem(.notReady, reasons.joined(separator: " ")))
        }
        return incoming.report(.clusterStatus, (status, configuration))
    }

    /// Whether the node has caught up and is connected to a leader.
    private func isReady(_ status: StatusView) -> Bool {
        guard status.leader != nil, let staleness else { return false }
        return staleness <= configuration.stalenessMax
    }
}

extension Incoming {
    /// The answer to `GET /readyz` while the node is shutting down.
    package var leaving: HTTPResponse {
        problemResponse(Problem(.notReady, "This node is shutting down."))
    }

    /// `GET /metrics`, in the text format of Prometheus.
    package func metrics(_ text: [UInt8]) -> HTTPResponse {
        response(.ok, text) { headers in
            headers.add("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
            headers.add("Cache-Control", "no-store")
        }
    }

    /// `GET /metrics/day`
    package func lastDay(_ json: [UInt8]) -> HTTPResponse { report(.lastDay, JSONFragment(json)) }

    /// An answer that no cache may keep.
    func report<Subject>(
        _ body: ResponseBody<Subject>, _ subject: Subject, _ status: HTTPStatus = .ok
    ) -> HTTPResponse {
        json(status, body, subject) { $0.add("Cache-Control", "no-store") }
    }
}
