import HTTPProtocol
import Inventory
import Primitives

/// The user that a request's token proves. A class, so that other requests carry only a word.
final class Buyer: Sendable {
    let user: String
    /// Whether a shop has signed the token. Otherwise it is a session's, which anybody can get.
    let isSigned: Bool

    init(user: String, isSigned: Bool) {
        self.user = user
        self.isSigned = isSigned
    }
}

extension BodyReader {
    /// `user_id`, which stays empty if a request with a token leaves it out.
    @inline(__always) mutating func user(_ value: inout SharedText) {
        guard hasBuyer else { return required("user_id", &value, SharedIDKind()) }
        var named = value.utf8.isEmpty ? nil : value
        nullable("user_id", &named, SharedIDKind())
        value = named ?? .empty
    }
}

extension Incoming {
    /// The user that the request acts for.
    /// - Parameter named: the id in the request. Empty if it has none.
    @inline(__always) func user(named: SharedText) throws(Problem) -> SharedText {
        guard let buyer else {
            if role == nil, Session.isUserID(named.utf8) {
                throw Problem(.unauthenticated, "This user_id requires its session's token.")
                    .with(.authenticate)
            }
            return named
        }
        guard !named.utf8.isEmpty else { return SharedText(wrappedValue: buyer.user) }
        guard named.utf8.elementsEqual(buyer.user.utf8) else {
            throw Problem(.forbidden, field: "user_id", "is not the token's user")
        }
        return named
    }

    func user(named: String) throws(Problem) -> String {
        try user(named: SharedText(wrappedValue: named)).wrappedValue
    }
}
