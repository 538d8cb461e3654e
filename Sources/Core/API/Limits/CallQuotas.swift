package import HTTPProtocol
import Inventory
package import NodeCore
package import Primitives

/// Applies the configured limits to calls. If a call must pass several limits and is refused by
/// one, it may still use up a little of the others.
package struct CallQuotas: Sendable {
    private let rules: CallRules
    private var buckets: CallBuckets

    /// Nil if there are no limits.
    /// - Parameter key: at least 16 random bytes.
    package init?(_ rules: CallRules, key: [UInt8]) {
        guard !rules.limits.isEmpty else { return nil }
        self.rules = rules
        buckets = CallBuckets(key: SipHash.Key(key))
    }

    /// Counts a call against the quota of its address or key, which its head tells.
    /// - Parameter peer: the other end of the connection. Nil if another node forwarded the
    ///   request, because that node has already checked the address.
    /// - Returns: why the call is refused, or nil.
    package mutating func take(
        _ exchange: Exchange, from peer: IPAddress?, at now: MonotonicTime
    ) -> Problem? {
        switch exchange.caller {
        case .holder(let name):
            return take(exchange.endpoint, of: .key, name.utf8, at: now)
        case .anonymous:
            guard let peer else { return nil }
            let client = exchange.head.client(at: peer, trusting: rules.trustedProxies)
            return take(exchange.endpoint, of: .address, client.subscriber, at: now)
        }
    }

    /// Counts a call against the quota of the user in its body.
    /// - Returns: why the call is refused, or nil.
    package mutating func take(
        _ operation: Operation, of endpoint: Endpoint, in organization: String? = nil,
        at now: MonotonicTime
    ) -> Problem? {
        let user: String? =
            switch operation {
            case .write(.hold(let hold)): hold.user
            case .write(.feature(let command)): command.traits.user
            case .write, .read, .administer: nil
            }
        // Two organizations may have users with the same id.
        return user.flatMap {
            take(
                endpoint, of: .user, Owner(name: $0, organization: organization).text.utf8, at: now)
        }
    }

    private mutating func take(
        _ endpoint: Endpoint, of kind: CallerKind, _ caller: some Sequence<UInt8>,
        at now: MonotonicTime
    ) -> Problem? {
        guard let calls = endpoint.callClass else { return nil }
        for (place, limit) in rules.limits.enumerated()
        where limit.calls == calls && limit.caller == kind {
            if let wait = buckets.take(limit, at: place, from: caller, at: now) {
                return Problem(limit, wait: wait)
            }
        }
        return nil
    }
}

extension IPAddress {
    /// The part of an address that one subscriber has: an IPv4 address, or 64 bits of IPv6 (RFC
    /// 6177 §2).
    fileprivate var subscriber: [UInt8] {
        (isIPv4 ? [high, low] : [high]).flatMap { half in
            withUnsafeBytes(of: half) { Array($0) }
        }
    }
}
