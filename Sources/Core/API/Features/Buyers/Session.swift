import HTTPProtocol
import Primitives

/// A session's token is random, and its user's id is the token's hash. So nothing is stored or
/// signed, and the id, which every order shows, doesn't lead to the token.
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

    fileprivate static func token(_ draw: () -> UInt128) -> String {
        Base32.encode(draw(), after: tokenPrefix) + Base32.encode(draw())
    }
}

extension RouteGroup {
    static let sessions = RouteGroup(
        routes: [
            Route(
                .beginSession, .post, "/sessions", for: .buyer,
                "Begin a session, if open_sales is true", [.anyNode],
                answers: [.json(.created, .session)], refusals: [.forbidden]
            ) { request, draw throws(Problem) in
                guard request.configuration.openSales else {
                    throw Problem(.forbidden, "Sessions require the setting open_sales.")
                }
                return .respond(request.incoming.report(.session, Session.token(draw), .created))
            }
        ], documents: [.session])
}

extension NamedSchema {
    fileprivate static let session = ResponseBody<String>("Session") { token, fields in
        fields.always("token", token)
        fields.always("user_id", token.map { Session.user(of: Array($0.utf8)[...]) })
    }
}
