import Primitives

/// Every metric of a process, in order of declaration. All are declared at startup. After that,
/// only the instruments' values change.
package struct MetricsRegistry: Sendable {
    private(set) var families: [MetricFamily] = []

    package init() {}

    /// Declares a counter. Its name must end in `_total`.
    package mutating func counter(_ name: String, _ help: String) -> Counter {
        let counter = Counter()
        declare(name, help, [MetricSeries(labels: [], instrument: .counter(counter))])
        return counter
    }

    /// Declares a counter for each value of a label. Its name must end in `_total`.
    package mutating func counters<Label: MetricLabel>(
        _ name: String, _ help: String, by label: Label.Type
    ) -> Labeled<Label, Counter> {
        let counters = Labeled<Label, Counter> { _ in Counter() }
        declareEach(name, help, by: label) { .counter(counters[$0]) }
        return counters
    }

    /// Declares a counter for each set of labels. Its name must end in `_total`.
    package mutating func counters(
        _ name: String, _ help: String, labels: [[MetricLabelPair]]
    ) -> [Counter] {
        let counters = labels.map { _ in Counter() }
        declare(
            name, help,
            zip(labels, counters).map { MetricSeries(labels: $0, instrument: .counter($1)) })
        return counters
    }

    package mutating func gauge(
        _ name: String, _ help: String, in namespace: MetricNamespace = .holdfast
    ) -> Gauge {
        let gauge = Gauge()
        declare(
            name, help, [MetricSeries(labels: [], instrument: .gauge(gauge))], in: namespace)
        return gauge
    }

    /// Declares a gauge that is set in milliseconds and shown in seconds. Its name must end in
    /// `_seconds`.
    package mutating func milliseconds(
        _ name: String, _ help: String, in namespace: MetricNamespace = .holdfast
    ) -> Gauge {
        let gauge = Gauge()
        declare(
            name, help, [MetricSeries(labels: [], instrument: .milliseconds(gauge))],
            in: namespace)
        return gauge
    }

    /// Declares a counter of nanoseconds that is shown in seconds. Its name must end in
    /// `_seconds_total`.
    package mutating func nanoseconds(
        _ name: String, _ help: String, in namespace: MetricNamespace = .holdfast
    ) -> Counter {
        let counter = Counter()
        declare(
            name, help, [MetricSeries(labels: [], instrument: .nanoseconds(counter))],
            in: namespace)
        return counter
    }

    /// Declares a gauge for each value of a label.
    package mutating func gauges<Label: MetricLabel>(
        _ name: String, _ help: String, by label: Label.Type
    ) -> Labeled<Label, Gauge> {
        let gauges = Labeled<Label, Gauge> { _ in Gauge() }
        declareEach(name, help, by: label) { .gauge(gauges[$0]) }
        return gauges
    }

    /// Declares a gauge for each set of labels.
    package mutating func gauges(
        _ name: String, _ help: String, labels: [[MetricLabelPair]]
    ) -> [Gauge] {
        let gauges = labels.map { _ in Gauge() }
        declare(
            name, help,
            zip(labels, gauges).map { MetricSeries(labels: $0, instrument: .gauge($1)) })
        return gauges
    }

    /// Declares a gauge that is always 1, and carries its information in its labels.
    package mutating func info(_ name: String, _ help: String, labels: [MetricLabelPair]) {
        let gauge = Gauge()
        gauge.set(1)
        declare(name, help, [MetricSeries(labels: labels, instrument: .gauge(gauge))])
    }

    /// Declares a histogram of durations. Its name must end in `_seconds`.
    package mutating func histogram(_ name: String, _ help: String) -> Histogram {
        histograms(name, help, labels: [[]])[0]
    }

    /// Declares a histogram of durations for each set of labels. If there are several, empty ones
    /// aren't shown.
    package mutating func histograms(
        _ name: String, _ help: String, labels: [[MetricLabelPair]]
    ) -> [Histogram] {
        let histograms = labels.map { _ in Histogram() }
        let series = zip(labels, histograms).map {
            MetricSeries(labels: $0, instrument: .histogram($1))
        }
        declare(name, help, series)
        return histograms
    }

    private mutating func declareEach<Label: MetricLabel>(
        _ name: String, _ help: String, by label: Label.Type,
        instrument: (Label) -> MetricInstrument
    ) {
        let series = Label.allCases.map {
            MetricSeries(
                labels: [MetricLabelPair(Label.name, $0.text)], instrument: instrument($0))
        }
        declare(name, help, series)
    }

    private mutating func declare(
        _ name: String, _ help: String, _ series: [MetricSeries],
        in namespace: MetricNamespace = .holdfast
    ) {
        let family = MetricFamily(
            name: "\(namespace)_" + name, help: help, series: series)
        invariant(
            !families.contains { $0.name == family.name }, "\(family.name) is declared twice")
        families.append(family)
    }
}

/// The prefix of a metric's name.
package enum MetricNamespace: Sendable {
    case holdfast
    /// Standard process metrics, named as in Prometheus's client libraries.
    case process
}

package struct MetricLabelPair: Hashable, Sendable {
    package let name: String
    package let value: String

    package init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }
}

/// All series of one name.
struct MetricFamily: Sendable {
    let name: String
    let help: String
    let series: [MetricSeries]

    init(name: String, help: String, series: [MetricSeries]) {
        invariant(isMetricName(name), "\(name) is not a valid metric name")
        for one in series {
            invariant(
                one.labels.allSatisfy { isMetricName($0.name) && !$0.name.contains(":") },
                "\(name) has an invalid label name")
            invariant(
                name.hasSuffix(one.instrument.suffix),
                "\(name) must end in \(one.instrument.suffix)")
        }
        self.name = name
        self.help = help
        self.series = series
    }
}

struct MetricSeries: Sendable {
    let labels: [MetricLabelPair]
    let instrument: MetricInstrument
}

enum MetricInstrument: Sendable {
    case counter(Counter)
    case gauge(Gauge)
    case milliseconds(Gauge)
    case nanoseconds(Counter)
    case histogram(Histogram)

    /// The suffix of such a metric's name (prometheus.io, "Metric and label naming").
    var suffix: String {
        switch self {
        case .counter: "_total"
        case .gauge: ""
        case .milliseconds, .histogram: "_seconds"
        case .nanoseconds: "_seconds_total"
        }
    }

    /// The type in the `TYPE` line.
    var type: String {
        switch self {
        case .counter, .nanoseconds: "counter"
        case .gauge, .milliseconds: "gauge"
        case .histogram: "histogram"
        }
    }
}

/// `[a-zA-Z_:][a-zA-Z0-9_:]*`, the data model's metric name.
private func isMetricName(_ name: String) -> Bool {
    let isAllowed = name.utf8.allSatisfy { byte in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: ":"):
            true
        default: false
        }
    }
    return isAllowed && !name.isEmpty && name.first?.isNumber == false
}

/// A label whose values are known when the program is built, such as outcomes and queues. A value
/// is shown by its case's name, which dashboards and alerts depend on. For example,
/// `seatsUnavailable` is shown as `seats_unavailable`.
package protocol MetricLabel: CaseIterable, RawRepresentable<Int>, Sendable {
    /// The label's name, such as `outcome`.
    static var name: String { get }
}

extension MetricLabel {
    /// This value as Prometheus shows it.
    package var text: String {
        "\(self)".reduce(into: "") { text, letter in
            text += letter.isUppercase ? "_" + letter.lowercased() : String(letter)
        }
    }
}

/// One instrument (counter, gauge) for each value of a label.
package struct Labeled<Label: MetricLabel, Instrument: Sendable>: Sendable {
    private let instruments: [Instrument]

    init(_ make: (Label) -> Instrument) {
        let labels = Array(Label.allCases)
        invariant(
            labels.map(\.rawValue) == Array(labels.indices),
            "the raw values of \(Label.self) must count up from 0")
        instruments = labels.map(make)
    }

    package subscript(label: Label) -> Instrument { instruments[label.rawValue] }
}
