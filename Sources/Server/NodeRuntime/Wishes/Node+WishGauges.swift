import Inventory
import Telemetry

extension Node {
    func updateWishGauges(_ inventory: Inventory) {
        let counts = inventory.wishCounts
        metrics.waitingWishes.set(Int64(counts.waiting))
        metrics.pendingBallots.set(Int64(counts.pendingDraws))
    }
}
