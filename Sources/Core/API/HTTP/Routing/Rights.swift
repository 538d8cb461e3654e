// Access to routes. In a `Route`, `for:` names the `Access` that it needs, and `also:` the
// `Grants` that admit further callers. Without a grant, every key is as restricted as it can be, so
// a forgotten grant rejects a caller and never admits one.
//
// The role is checked before the body is read. Only the core knows who owns an event or a sale, so
// `NodeCore+Rights.swift` keeps each key to its own organization, event and sales.

/// The key that a request needs.
package enum Access: Hashable, Sendable {
    /// None. The request proves itself, like a webhook with its signature, or asks for something
    /// public, such as whether the node is healthy. Programs that probe this can't keep secrets.
    case open
    /// A key only if the configuration requires it.
    case monitoring
    /// A buyer's key, or none in an open sale.
    case buyer
    /// A buyer's key, even in an open sale, because the answer has data that nobody may find by
    /// guessing.
    case keyedBuyer
    /// A seller's or an operator's key, for the daemons that send mail and webhooks or make
    /// backups.
    case sellerOrOperator
    case seller
    case organizer
    /// For actions that both an event's organizer and an operator may need in a rush.
    case organizerOrOperator
    case door
    case `operator`
    case admin
}

extension KeyRole {
    /// Whether the role is enough for this access.
    package func permits(_ access: Access) -> Bool {
        switch (self, access) {
        case (.admin, _), (_, .open): true
        case (.buyer, .buyer), (.seller, .buyer), (.seller, .seller): true
        case (.buyer, .keyedBuyer), (.seller, .keyedBuyer), (.organizer, .keyedBuyer): true
        case (.organizer, .buyer), (.organizer, .seller), (.organizer, .organizer): true
        case (.organizer, .organizerOrOperator), (.operator, .organizerOrOperator): true
        case (.operator, .operator), (.operator, .monitoring), (.monitoring, .monitoring): true
        case (_, .sellerOrOperator): permits(.seller) || permits(.operator)
        case (.door, .door), (.organizer, .door): true
        case (.buyer, _), (.seller, _), (.organizer, _), (.operator, _), (.monitoring, _): false
        case (.door, _): false
        }
    }
}

/// The callers that a route admits besides those of its `Access`.
struct Grants: OptionSet {
    let rawValue: UInt8

    /// Keys of the role `door`, because a scanner needs the call, too.
    static let doorKeys = Grants(rawValue: 1)
    /// A buyer's token, for the token's own user.
    static let ownUserTokens = Grants(rawValue: 2)
    /// A token or door key that is limited to one event. Without this grant, it may only read that
    /// event, and not, for example, a venue or a list of events.
    static let singleEventCallers = Grants(rawValue: 4)
    /// Callers without a key, if `open_reads` is set. The answer is the same for all buyers, or is
    /// the order that a mail links to.
    static let openReads = Grants(rawValue: 8)
}

extension Route {
    func isOpen(to role: KeyRole) -> Bool {
        role.permits(access) || role == .door && grants.contains(.doorKeys)
    }

    var isOpenToTokens: Bool { access == .buyer || grants.contains(.ownUserTokens) }

    /// Whether the route is about the cluster itself. If so, an organization's key is rejected,
    /// whatever its role.
    var isAboutCluster: Bool { access == .monitoring || access == .operator }
}

extension APIConfiguration {
    func needsKey(for route: Route) -> Bool {
        switch route.access {
        case .open: false
        case .monitoring: !openMonitoring
        case .buyer: !(openSales || isOpenRead(route))
        case .keyedBuyer, .seller, .organizer, .organizerOrOperator, .door, .operator, .admin: true
        case .sellerOrOperator: true
        }
    }

    /// An order has its buyer's tickets and address, so it is open only for the link in a mail.
    private func isOpenRead(_ route: Route) -> Bool {
        openReads && route.grants.contains(.openReads)
            && (route.endpoint != .readOrder || sendsMail)
    }
}
