import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// A restored cluster may lack sales, and may list refunds that were already paid. A shop that acted
// on such answers would pay twice, so while the cluster has a repair's key, it serves only the
// repair and the door. The refusal is 503, because programs stop at a 401, and return a buyer's
// money at a 409.

extension Route {
    /// Throws unless this call may be made while the cluster is under repair.
    func checkDuringRepair(_ credential: Credential) throws(Problem) {
        // An admin can end a repair whose key was lost, and can replace the shop's keys.
        let isAboutKeys = endpoint == .issueKey || endpoint == .listKeys || endpoint == .revokeKey
        let isAboutSales =
            !(access == .open || isAboutCluster || isAboutKeys || endpoint == .reportHealth)
        // The door's page reads its show, with any key that may admit guests.
        let isReadByDoor = grants.contains(.doorKeys) && credential.role?.permits(.door) == true
        // Guests open their tickets without a key.
        let isForDoor =
            access == .door || credential.role == .door || isReadByDoor
            || credential.role == nil && grants.contains(.openReads)
        guard isAboutSales, !isForDoor, !credential.isRepair, !credential.isUnconfirmed else {
            return
        }
        throw Problem(.notReady, "The cluster is being repaired after a restore. Try again later.")
            .with(.retryAfter(seconds: 5))
    }
}

extension Credential {
    /// Lets the repair repeat a lost sale or payout in its seller's name, because only that seller
    /// may cancel the order and pay its refunds out.
    mutating func actForSeller(namedIn head: RequestHead) throws(Problem) {
        guard let name = head.fields.text("holdfast-seller") else { return }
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
        (caller, issued) = (.holder(of: seller.owner), seller)
    }
}
