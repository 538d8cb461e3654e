import Inventory

extension NodeCore {
    /// Older members would halt at annotations. Their versions have always ignored them in
    /// requests, so they are left out until all members are upgraded.
    func readable(_ annotations: Annotations?) -> Annotations? {
        members.featureLevel >= .wholeLives ? annotations : nil
    }
}
