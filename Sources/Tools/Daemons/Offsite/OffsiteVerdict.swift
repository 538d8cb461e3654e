import Primitives

/// Decides what `/health` hears about the copy.
struct OffsiteVerdict {
    /// The remote has every file that was closed before this time.
    var completeAt = WallTime.zero
    private let startedAt: MonotonicTime
    private var failures = 0
    private var reason = ""

    /// One failed request is nothing that an operator could repair.
    private static let failuresMax = 2
    /// Leaves time for the upload of a snapshot.
    private static let lagMax = Milliseconds.seconds(600)
    /// A first run gets this long, which is less than the silence that the nodes allow.
    private static let patience = Milliseconds.seconds(30)
    private static let advice = "See `journalctl -u holdfast-offsite`"

    init(startedAt: MonotonicTime) { self.startedAt = startedAt }

    var isFailing: Bool { failures > Self.failuresMax }

    /// - Parameter failure: nil if the run has succeeded.
    mutating func runEnded(failure: String?) {
        (failures, reason) = failure.map { (failures + 1, $0) } ?? (0, "")
    }

    /// Calls `note` with the incident, or with nil if there is evidence that all is well.
    func tell(at now: Instant, _ note: (String?) -> Void) {
        if isFailing {
            note("The copy off site fails. \(Self.advice): \(reason)")
        } else if abs((now.wall - completeAt).rawValue) <= Self.lagMax.rawValue {
            note(nil)
        } else if now.monotonic > startedAt + Self.patience {
            note("The copy off site lacks files that are over ten minutes old. \(Self.advice).")
        }
    }
}
