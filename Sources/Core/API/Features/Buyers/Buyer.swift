import HTTPProtocol
import Inventory
import Primitives

/// The user that a request's token proves. Buyers send a token instead of an API key. It is either
/// signed by a shop (`SignedToken`), or belongs to an anonymous `Session`. This is a class, so that
/// requests without a token carry only a pointer.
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
    /// Reads the body's `user_id`. A request with a buyer's token may omit it, because the token
    /// names the user. `value` then stays empty.
    @inline(__always) mutating func userID(_ value: inout SharedText) {
        guard hasBuyer else { return required("user_id", &value, SharedIDKind()) }
        var named = value.utf8.isEmpty ? nil : value
        nullable("user_id", &named, SharedIDKind())
        value = named ?? .empty
    }
}

extension Incoming {
    /// Returns the user that the request acts for. Throws if the request names another user than
    /// its token does, or names a session's user without any key or token.
    /// - Parameter named: the id in the request. Empty if it has none.
    @inline(__always) func user(named: SharedText) throws(Problem) -> SharedText {
        guard let buyer else {
            // Every order shows its user's id, so knowing a session's id proves nothing.
            let hasKey = role != nil
            if !hasKey, Session.isUserID(named.utf8) {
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

/// An anonymous buyer's session in an open sale. Its token is random, and its user's id is the
/// token's hash. So nothing is stored or signed, and the id, which every order shows, doesn't
/// reveal the token.
enum Session {
    private static var tokenPrefix: StaticString { "hfs_" }
    private static var userPrefix: StaticString { "hfu_" }

    static func isToken(_ text: ArraySlice<UInt8>) -> Bool {
        text.count == tokenPrefix.utf8CodeUnitCount + 2 * Base32.uint128Length
            && tokenPrefix.withUTF8Buffer { text.starts(with: $0) }
    }

    @inline(__always) static func isUserID(_ text: ArraySlice<UInt8>) -> Bool {
        text.count == userPrefix.utf8CodeUnitCount + Base32.uint128Length
            && userPrefix.withUTF8Buffer { text.starts(with: $0) }
    }

    static func user(of token: ArraySlice<UInt8>) -> String {
        Base32.encode(SHA256.first128(Array(token)), after: userPrefix)
    }

    fileprivate static func token(_ random: () -> UInt128) -> String {
        Base32.encode(random(), after: tokenPrefix) + Base32.encode(random())
    }
}

extension RouteGroup {
    static let sessions = RouteGroup(
        routes: [
            Route(
                .beginSession, .post, "/sessions", for: .buyer,
                "Begin a session, if open_sales is true", [.anyNode],
                answers: [.json(.created, .session)], refusals: [.forbidden]
            ) { request, random throws(Problem) in
                guard request.configuration.openSales else {
                    throw Problem(.forbidden, "Sessions require the setting open_sales.")
                }
                return .respond(
                    request.incoming.uncachedJSON(.session, Session.token(random), .created))
            }
        ], documents: [.session])
}

extension NamedSchema {
    fileprivate static let session = ResponseBody<String>("Session") { token, fields in
        fields.always("token", token)
        fields.always("user_id", token.map { Session.user(of: Array($0.utf8)[...]) })
    }
}
