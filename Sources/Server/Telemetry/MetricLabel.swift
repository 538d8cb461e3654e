import Primitives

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
