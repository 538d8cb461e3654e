import Inventory

extension NodeCore {
    func read(shopOf event: EventID?, in organization: String?) -> Answer {
        func shop(_ organization: String?) -> Answer {
            .outcome(.feature(.shop(inventory.shop(of: organization))))
        }
        guard let event else { return shop(organization) }
        return found(event, .event) {
            inventory.owner(of: event).map { shop(Owner($0).organization) }
        }
    }
}
