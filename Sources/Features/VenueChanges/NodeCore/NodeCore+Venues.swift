import Inventory

extension NodeCore {
    func read(venuesAfter skipped: Int, limit: Int) -> Answer {
        let page = inventory.venues(skipping: skipped, limit: limit)
        return .feature(.venues(page.venues, next: page.next))
    }
}
