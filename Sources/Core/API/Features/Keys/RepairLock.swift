import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// Locks the API while a restored cluster is being repaired. A restored cluster may lack sales, and
// may list refunds that were already paid. For example, if the backup is from 12:00 and a refund
// was paid at 12:05, that refund is due again, and a shop that acted on it would pay twice.
//
// So the operator creates a special API key for the repair. As long as it exists, only that key and
// the scanners at the door may use the sales. Others get 503, which clients retry. They would give
// up after a 401, and would return a buyer's money after a 409.

extension Route {
    /// Throws unless this call may be made while the cluster is under repair.
    func checkDuringRepair(_ credential: Credential, _ head: RequestHead) throws(Problem) {
        // Keys stay manageable, so that an admin can end a repair whose key was lost, and can
        // replace the shop's keys.
        let isAboutKeys = endpoint == .issueKey || endpoint == .listKeys || endpoint == .revokeKey
        let isAboutSales =
            !(access == .open || isAboutCluster || isAboutKeys || endpoint == .reportHealth)
        // The door's page reads its event, with any key that may admit guests.
        let isReadByDoor = grants.contains(.doorKeys) && credential.role?.permits(.door) == true
        // Guests open their tickets without a key.
        let isForDoor =
            access == .door || credential.role == .door || isReadByDoor
            || credential.role == nil && grants.contains(.openReads)
        // A key that this node doesn't know yet is checked again once the node has caught up.
        if !isAboutSales || isForDoor || credential.isRepair || credential.isUnconfirmed { return }
        let detail = "The cluster is being repaired after a restore. Try again later."
        // nginx would count a 503 as this node's failure, and soon have no node left for the door.
        guard head.fields.first("holdfast-redirect") == nil else {
            throw Problem(.rateLimited, detail).with(.redirectInEdge)
        }
        throw Problem(.notReady, detail).with(.retryAfter(seconds: 5))
    }
}

extension Credential {
    /// Switches an admin's credential to the seller that the header `Holdfast-Seller` names. The
    /// repair repeats a lost sale or payout in its seller's name, because only that seller may
    /// later cancel the order and pay out its refunds.
    ///
    /// A repair may go on after its own key was revoked, so every admin of the whole cluster may do
    /// this. They gain no right, because they can issue a key of any name. They can do it only in a
    /// seller's calls, so that `created_by` still shows who has issued a key.
    mutating func actForSeller(namedIn head: RequestHead, on route: Route) throws(Problem) {
        guard role == .admin, issued?.organization == nil, issued?.event == nil,
            isRepair || route.isOpen(to: .seller),
            let name = head.fields.text("holdfast-seller")
        else { return }
        let organization = head.fields.text("holdfast-organization")
        let areNames = [name, organization ?? name].allSatisfy {
            Array($0.utf8).withUnsafeBufferPointer(\.isID)
        }
        guard areNames else {
            throw Problem(
                .malformedRequest, "Holdfast-Seller or Holdfast-Organization isn't a valid name.")
        }
        let seller = Requester(
            name: name, organization: organization, issuedKey: issued?.issuedKey, maySell: true,
            mayOrganize: true)
        caller = .holder(of: seller.owner)
        issued = seller
    }
}
