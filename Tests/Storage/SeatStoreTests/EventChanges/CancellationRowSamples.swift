import Inventory
import Primitives

extension RowSample {
    static let scheduledCancellations = others(
        "6a18edf event", \.events, event(1, seats: 5),
        [
            "to be cancelled": {
                $0.scheduledCancellation = ScheduledCancellation(at: WallTime(7), resumesSale: true)
            }
        ]
    )
}
