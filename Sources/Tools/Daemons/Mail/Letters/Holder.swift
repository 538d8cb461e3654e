import HTTPProtocol
import Inventory

/// A person, as an order, a wish or a refund's `creditor` names them.
struct Holder {
    let user, name, language: String?
    /// Nil if there is none, or if no server would take it.
    let address: EmailAddress?
    private let details: TicketHolder

    init(_ document: JSONValue) {
        let holder = document["holder"]
        (user, name) = (document["user_id"]?.text, holder?.line("name"))
        details = TicketHolder(name: holder?["name"]?.text, email: holder?["email"]?.text)
        (address, language) = (details.email.flatMap(EmailAddress.init), holder?["language"]?.text)
    }

    var hasUnfitAddress: Bool { details.email != nil && address == nil }

    /// The only rule for "the same holder". The nodes use it to tell a correction from a handover:
    /// the user stays, and so does the name, or the address if there was no name.
    func isSame(as later: Holder) -> Bool {
        guard details.namesSomebody, later.details.namesSomebody else { return user == later.user }
        return user == later.user && details.isSamePerson(as: later.details)
    }

    /// Whether a letter to that address reaches this holder.
    func has(_ other: EmailAddress?) -> Bool {
        guard let address, let other else { return false }
        return EmailAddress.key(of: address.text) == EmailAddress.key(of: other.text)
    }
}
