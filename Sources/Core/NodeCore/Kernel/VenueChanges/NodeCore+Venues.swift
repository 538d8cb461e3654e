import Inventory

extension NodeCore {
    func read(venuesAfter skipped: Int, limit: Int, in organization: String?) -> Answer {
        let page = inventory.venues(skipping: skipped, limit: limit, in: organization)
        return .feature(.venues(page.venues, next: page.next))
    }
}
