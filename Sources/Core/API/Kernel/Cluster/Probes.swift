package import HTTPProtocol
package import NodeCore
import Primitives

extension RouteGroup {
    /// The routes that load balancers and monitoring poll, and `/openapi.json`.
    static let probes = RouteGroup(
        routes: [
            Route(
                .health, .get, "/healthz", for: .open, "Check whether the node is running",
                answers: [.json(.ok, .probe)]
            ) { request, _ in
                .respond(request.incoming.uncachedJSON(.probe, ("alive", [])))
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
                [.largeResponse, .forOperatorsPage], answers: [.other("text/plain")]
            ) { _, _ in .metrics },
            Route(
                .readLastDay, .get, "/metrics/day", for: .monitoring,
                "Read what this node saw in each minute of the last day",
                [.largeResponse, .forOperatorsPage], answers: [.json(.ok, .lastDay)]
            ) { _, _ in .metrics },
            Route(
                .readDescription, .get, "/openapi.json", for: .open, "Read this description",
                [.largeResponse, .hasETag], answers: [.other("application/json", Schema("object"))]
            ) { _, _ in .description },
        ],
        documents: [.probe, .impairment, .lastDay, .minute])
}

extension NamedSchema {
    fileprivate static let lastDay = ResponseBody<JSONFragment>("LastDay") { minutes, fields in
        fields.always("minutes", minutes, as: .list(of: .named(.minute)))
    }

    /// Only a schema, because the server renders the minutes itself.
    fileprivate static let minute = NamedSchema(
        "Minute",
        [
            .always("at", .time), .always("led_ms", .map(to: .count)),
            .always("leaderless_ms", .count), .always("holds", .count),
            .always("refusals", .count), .always("payments", .count),
            .always("hold_p99_ms", .count.orNull),
        ])

    /// The body of a successful probe. A node that can do part of its work counts as ready, because
    /// otherwise full disks would also stop payments, releases and reads. The body lists what
    /// doesn't work.
    fileprivate static let probe = ResponseBody<(status: String, impairments: [Impairment])>(
        "Probe"
    ) {
        probe, fields in
        fields.always("status", probe?.status)
        fields.when(probe?.impairments != []) {
            $0.list("impairments", probe?.impairments, .impairment)
        }
    }
}

extension Rendering {
    /// The response of `/cluster/status`, `/readyz` or `/leaderz`, which all use the core's status.
    func status(_ status: StatusView) -> HTTPResponse {
        if incoming.endpoint == .leadership {
            // Require current data too, because a leader that was suspended may not know yet that
            // another node leads.
            return status.role == .leader && isReady(status)
                ? incoming.uncachedJSON(.probe, ("leader", status.impairments))
                : incoming.problemResponse(Problem(.notLeader, "This node is not the leader."))
        }
        if incoming.endpoint == .readiness {
            let reason =
                switch (status.isRemoved, isCaughtUp(status)) {
                case (true, _): "This node was removed from the cluster."
                case (false, false): "This node is still catching up."
                // The installer looks for these words.
                case (false, true): "This node needs the current settings."
                }
            let reasons = [reason] + status.impairments.map(\.detail)
            return isReady(status)
                ? incoming.uncachedJSON(.probe, ("ready", status.impairments))
                : incoming.problemResponse(Problem(.notReady, reasons.joined(separator: " ")))
        }
        return incoming.uncachedJSON(.clusterStatus, (status, configuration))
    }

    private func isReady(_ status: StatusView) -> Bool {
        isCaughtUp(status) && !status.impairments.contains(.keysOutdated)
    }

    /// Whether the node has caught up and is connected to a leader.
    private func isCaughtUp(_ status: StatusView) -> Bool {
        guard status.leader != nil, let staleness else { return false }
        return staleness <= configuration.stalenessMax
    }
}

extension Incoming {
    /// The answer to `GET /readyz` while the node is shutting down.
    package var shuttingDownResponse: HTTPResponse {
        problemResponse(Problem(.notReady, "This node is shutting down."))
    }

    /// Whether `GET /metrics` shows the takings. They need a key even if the other metrics don't.
    package var maySeeMoney: Bool { role?.permits(.monitoring) ?? false }

    /// `GET /metrics`, in the text format of Prometheus.
    package func metrics(_ text: [UInt8]) -> HTTPResponse {
        response(.ok, text) { headers in
            headers.add("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
            headers.add("Cache-Control", "no-store")
        }
    }

    /// `GET /metrics/day`
    package func lastDay(_ json: [UInt8]) -> HTTPResponse {
        uncachedJSON(.lastDay, JSONFragment(json))
    }

    /// A JSON response that no cache may keep.
    func uncachedJSON<Subject>(
        _ body: ResponseBody<Subject>, _ subject: Subject, _ status: HTTPStatus = .ok
    ) -> HTTPResponse {
        json(status, body, subject) { $0.add("Cache-Control", "no-store") }
    }
}

// An impairment is something that doesn't work on a node that still answers, such as a full disk.
// These are their names and descriptions in the API.
extension NamedSchema {
    static let impairment = ResponseBody<Impairment>("Impairment") { impairment, fields in
        fields.always("code", impairment?.code, as: .oneOf(Impairment.allCases.map(\.code)))
        fields.always("detail", impairment?.detail)
    }
}

extension Impairment {
    /// The name in probes and `GET /cluster/status`.
    package var code: String {
        switch self {
        case .storageFull: "storage_full"
        case .memoryFull: "memory_full"
        case .logClockAhead: "log_clock_ahead"
        case .writesStalled: "writes_stalled"
        case .overloaded: "overloaded"
        case .stateDisputed: "state_disputed"
        case .diskFull: "disk_full"
        case .logStalled: "log_stalled"
        case .clockDiffers: "clock_differs"
        case .filesDamaged: "files_damaged"
        case .keysOutdated: "keys_outdated"
        }
    }

    /// A description of what doesn't work, for operators.
    package var detail: String {
        switch self {
        case .storageFull:
            "Too many nodes are low on disk space. New holds, events and venues are rejected."
        case .memoryFull: "A node is low on memory. New holds, events and venues are rejected."
        case .logClockAhead:
            "The log's clock is ahead of the nodes' clocks, so sales open and close too early."
        case .writesStalled:
            "All writes fail because too few nodes have a working disk with free space. Reads work."
        case .overloaded: "New holds are rejected until this leader's SQLite files have caught up."
        case .stateDisputed: "The nodes disagree about the data, so there is no leader."
        case .diskFull: "This node's disk is nearly full or rejects writes."
        case .logStalled: "This node can't lead because its disk is too slow for the log."
        case .clockDiffers:
            "This node's clock differs from the other nodes'. It leads only if no other node can."
        case .filesDamaged:
            "A file on this node is damaged. Read the runbook before you restart the node."
        case .keysOutdated:
            "This node has missed a change of API keys. It leads only if no other node can."
        }
    }
}
