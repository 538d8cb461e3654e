/// One operation of the HTTP API: its method, and its path as a pattern, such as
/// `/events/{id}/reservations`, so that there is no series for each id.
package struct RouteLabels: Hashable, Sendable {
    package let method: String
    package let route: String

    package init(method: String, route: String) {
        self.method = method
        self.route = route
    }
}

/// `http_request_duration_seconds`: a histogram for each operation and status code. Requests whose
/// operation is unknown share the route `other`.
package struct RequestDurations: Sendable {
    /// The statuses that the API answers with. Any other shares the series `other`.
    private static let statuses = [
        200, 201, 202, 204, 304, 307, 400, 401, 402, 403, 404, 405, 408, 409, 410, 412, 413, 414,
        415, 422, 428, 429, 431, 500, 501, 503, 504,
    ]
    private static let statusTexts = statuses.map(String.init) + ["other"]
    /// The index in `statusTexts` of each status below 600.
    private static let indices = (0..<600).map { statuses.firstIndex(of: $0) ?? statuses.count }

    private let otherRoute: Int
    private let histograms: [Histogram]

    init(routes: [RouteLabels], in registry: inout MetricsRegistry) {
        otherRoute = routes.count
        let other = RouteLabels(method: "other", route: "other")
        let labels = (routes + [other]).flatMap { route in
            Self.statusTexts.map { status in
                [
                    MetricLabelPair("route", route.route),
                    MetricLabelPair("method", route.method),
                    MetricLabelPair("status", status),
                ]
            }
        }
        histograms = registry.histograms(
            "http_request_duration_seconds",
            "Time from a complete request, or a rejected head, to its response.", labels: labels)
    }

    /// Counts one response.
    /// - Parameter route: the operation's index in the list given at creation, or nil if unknown.
    package func observe(route: Int?, status: Int, nanoseconds: UInt64) {
        histogram(route: route, status: status).observe(nanoseconds: nanoseconds)
    }

    func histogram(route: Int?, status: Int) -> Histogram {
        let index =
            Self.indices.indices.contains(status) ? Self.indices[status] : Self.statuses.count
        // Each route has one histogram for each status, one route after the other.
        return histograms[(route ?? otherRoute) * Self.statusTexts.count + index]
    }
}
