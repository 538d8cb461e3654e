package import HTTPProtocol
import Inventory
package import NodeCore
package import Primitives

/// Applies the configured rate limits to requests. Each route has a `CallClass`, and a narrow class
/// such as `joins` is a part of a broad one such as `queue`. A request is checked twice. When its
/// head has arrived, it counts against its address or API key in its broad class. When its body is
/// decoded, it counts against its user and its narrow class. So a request that the second check
/// rejects has still used up a little of its broad class.
///
/// For example, joining a waiting room first counts as `queue` for the address, and then as `joins`
/// for both the user and the address.
///
/// The key of the repair after a restore has no limits, because all shops wait until it is done.
package struct CallQuotas: Sendable {
    /// One quota that a call counts against: the index of its limit, and its id in `CallBuckets`.
    typealias Charge = (limit: Int, quota: UInt64)

    let rules: CallRules
    var buckets: CallBuckets
    /// What is remembered about recent holds, such as their users. Nil unless commits, payments or
    /// seats are limited. A commit is the request that pays for a hold.
    var holdFacts: HoldFacts?

    /// Nil if there are no limits.
    /// - Parameter key: at least 16 random bytes, which seed the hashes.
    package init?(_ rules: CallRules, key: [UInt8]) {
        guard !rules.limits.isEmpty else { return nil }
        self.rules = rules.limitingDoor()
        buckets = CallBuckets(key: SipHash.Key(key))
        if [.commits, .payments, .unpaidSeats].contains(where: isLimited) {
            holdFacts = HoldFacts(key: SipHash.Key(key))
        }
    }

    /// Counts a call against the quota of its address or key, which is read from the request's
    /// head.
    /// - Parameter peer: the other end of the connection. Nil if another node forwarded the
    ///   request, because that node has already checked the address.
    /// - Returns: why the call is refused, or nil.
    package mutating func take(
        _ incoming: Incoming, from peer: IPAddress?, at now: MonotonicTime
    ) -> Problem? {
        guard var calls = incoming.endpoint.callClass, !incoming.endpoint.reportsMoney else {
            return nil
        }
        // A buyer who lists their own orders with a token counts as a reader, not as back office.
        if incoming.buyer != nil, calls == .backOffice { calls = .reads }
        // If the hold's last commit got 202 (`.waiting`), the buyer repeats it only to learn what
        // their bank has decided, so it counts as a read.
        if calls == .payments, isLimited(.commits), let hold = HoldID(incoming.parameter),
            holdFacts?[hold, .waiting] != nil
        {
            calls = .reads
        }
        // Most calls count in their broad class here, such as `queue` for `joins`. The door's calls
        // never do, and `orders` does only if it has no limit of its own.
        let hasOwnLimits = calls == .door || (calls == .orders && isLimited(.orders))
        return take(charges(hasOwnLimits ? calls : calls.broad, of: incoming, from: peer), at: now)
    }

    /// Counts a seller's report of a payment or payout that has changed nothing. A report that
    /// settles a payment or a refund is never limited, because the money has already moved. Only
    /// the core's answer tells the two apart.
    /// - Returns: the refusal that replaces its answer, or nil.
    package mutating func take(reportWithoutEffect incoming: Incoming, at now: MonotonicTime)
        -> Problem?
    {
        take(charges(.backOffice, of: incoming, from: nil), at: now)
    }

    /// Counts a call against the quotas that depend on its body: its user's, and those of joins,
    /// wishes, resends and payments.
    /// - Parameter peer: nil if another node counts the address. Only needed if the call
    ///   `isLimitedAfterDecoding`.
    /// - Returns: why the call is refused, or nil.
    package mutating func take(
        _ operation: Operation, of incoming: Incoming, from peer: IPAddress?,
        at now: MonotonicTime
    ) -> Problem? {
        guard case .write(let write) = operation, let calls = incoming.endpoint.callClass,
            !incoming.isByRepair
        else { return nil }
        if case .hold(let hold) = write {
            let user = incoming.name(ofUser: hold.user)
            // A till may name the same user for all its buyers, so a seller's hold doesn't record
            // its user. Later calls then count against the hold itself.
            if !incoming.isBySeller, holdFacts != nil {
                recordUser(hold.user, of: HoldID(beside: hold.event, bits: hold.holdBits), incoming)
            }
            return take(charges(calls, by: .user, user), at: now)
        }
        if case .purchase(let payment) = write, case .token = payment.form, holdFacts != nil {
            return take(payment, of: incoming, from: peer, at: now)
        }
        // The remaining calls with a user are joins, wishes and resends.
        guard case .feature(let command) = write, let name = command.traits.user else { return nil }
        let user = incoming.name(ofUser: name)
        let own = charges(calls, by: .user, user) + charges(calls, of: incoming, from: peer)
        return take(own + charges(calls.broad, by: .user, user), at: now)
    }

    /// Remembers a hash of the hold's user, because later calls, such as a commit, name only the
    /// hold.
    mutating func recordUser(_ user: String, of hold: HoldID, _ incoming: Incoming) {
        let code = buckets.quotaID(of: incoming.name(ofUser: user), 0)
        holdFacts?[hold, .user] = code
    }

    /// Records the response to a commit. A successful payment attempt is given back, because the
    /// limit is only there to stop people from testing cards.
    package mutating func record(_ status: HTTPStatus, ofCommit incoming: Incoming) {
        guard let hold = HoldID(incoming.parameter) else { return }
        // 202 means that the payment is still open. Only the fact's presence matters, not its
        // value.
        if status == .accepted { holdFacts?[hold, .waiting] = 1 }
        if status == .paymentRequired || status == .gone { holdFacts?[hold, .waiting] = nil }
        if status == .ok { giveBack(.payments, count: 1, of: hold) }
    }

    /// Counts a payment attempt. Retries are free, because a hold gets at most one payment for each
    /// idempotency key.
    private mutating func take(
        _ payment: NewPayment, of incoming: Incoming, from peer: IPAddress?, at now: MonotonicTime
    ) -> Problem? {
        let hold = payment.hold
        guard holdFacts?[hold, .attempt(key: payment.key)] == nil else { return nil }
        let charges = charges(.payments, for: hold, of: incoming, from: peer)
        if let problem = take(charges, at: now) { return problem }
        holdFacts?[hold, .attempt(key: payment.key)] = 1
        for charge in charges { holdFacts?[hold, .charge(limit: charge.limit)] = charge.quota }
        return nil
    }

    /// Takes `count` from all these quotas, or from none. Otherwise a user who is rejected would
    /// still use up the quota of an address that others share.
    mutating func take(_ charges: [Charge], count: Int = 1, at now: MonotonicTime) -> Problem? {
        for (index, charge) in charges.enumerated() {
            let limit = rules.limits[charge.limit]
            if let wait = buckets.take(limit, count: count, from: charge.quota, at: now) {
                giveBack(charges[..<index], count: count)
                return Problem(limit, wait: wait)
            }
        }
        return nil
    }

    mutating func giveBack(_ charges: some Sequence<Charge>, count: Int) {
        for charge in charges {
            buckets.giveBack(rules.limits[charge.limit], count: count, to: charge.quota)
        }
    }

    /// Gives back to the quotas that were recorded for the hold. A second call does nothing.
    mutating func giveBack(_ calls: CallClass, count: Int, of hold: HoldID) {
        for (index, limit) in rules.limits.enumerated() where limit.calls == calls {
            guard let quota = holdFacts?[hold, .charge(limit: index)] else { continue }
            holdFacts?[hold, .charge(limit: index)] = nil
            buckets.giveBack(limit, count: count, to: quota)
        }
    }

    /// Returns the quotas of the hold's user and of the request's sender. If the user isn't known,
    /// the hold's id takes the user's role.
    func charges(
        _ calls: CallClass, for hold: HoldID, of incoming: Incoming, from peer: IPAddress?
    ) -> [Charge] {
        let user = holdFacts?[hold, .user].map { UInt128($0) } ?? hold.bits
        return charges(calls, by: .user, withUnsafeBytes(of: user) { Array($0) })
            + charges(calls, of: incoming, from: peer)
    }

    package func isLimited(_ calls: CallClass) -> Bool {
        rules.limits.contains { $0.calls == calls }
    }

    private func charges(
        _ calls: CallClass, by kind: CallerKind, _ caller: some Collection<UInt8>
    ) -> [Charge] {
        rules.limits.indices.compactMap { index in
            guard rules.limits[index].calls == calls, rules.limits[index].caller == kind else {
                return nil
            }
            return (index, buckets.quotaID(of: caller, index))
        }
    }

    /// Returns the quotas of the request's key or address. A buyer's token that a shop has signed
    /// counts twice: as a key that belongs to this user alone, and against the buyer's address.
    private func charges(
        _ calls: CallClass, of incoming: Incoming, from peer: IPAddress?
    ) -> [Charge] {
        let own = sender(of: incoming, at: peer).map { charges(calls, by: $0, $1) } ?? []
        guard let buyer = incoming.buyer, buyer.isSigned else { return own }
        // No key's name begins with a zero byte, so a user can't share a real key's quota.
        return own + charges(calls, by: .key, [0] + incoming.name(ofUser: buyer.user))
    }

    private func sender(of incoming: Incoming, at peer: IPAddress?) -> (CallerKind, [UInt8])? {
        switch incoming.caller {
        case .holder(let name): incoming.isByRepair ? nil : (.key, Array(name.utf8))
        case .anonymous:
            peer.map {
                (.address, incoming.head.client(at: $0, trusting: rules.trustedProxies).subscriber)
            }
        }
    }
}

extension Endpoint {
    /// Whether the call reports money that a seller has taken or paid out.
    package var reportsMoney: Bool {
        self == .settlePayment || self == .payOutRefund || self == .reportPayout
    }
}

extension Answer {
    /// Whether the leader has answered a report of a payment or payout without changing anything.
    package var isForReportWithoutEffect: Bool {
        switch self {
        case .outcome(.refused), .outcome(.paidOut(_, .replayed)), .outcome(.payout(_, .replayed)):
            true
        // A replay has no effect, with one exception. If the order is an exchange from another
        // event (`move`), a late payment is booked by steps that run before the report's own
        // command. That command then finds the payment booked, so even a first report is answered
        // as a replay.
        case .outcome(.order(let order, .replayed)): order.terms?.move == nil
        default: false
        }
    }
}

extension Incoming {
    /// Whether the call has no API key and is in a narrow class, so that the second check needs its
    /// address.
    package var isLimitedAfterDecoding: Bool {
        caller == .anonymous && endpoint.callClass != endpoint.callClass?.broad
    }

    /// Whether the leader counts this call against its address, instead of the node that received
    /// it. A later payment gives back what a hold or an attempt has taken. The two requests may
    /// arrive at different nodes, so only the leader sees both.
    package var isCountedByLeader: Bool {
        endpoint.callClass == .holds || endpoint.callClass == .payments
    }

    /// Whether the call may count for `unpaid_seats`, which only the leader applies.
    package var mayTakeSeats: Bool { endpoint.callClass == .holds || endpoint.callClass == .wishes }

    /// The user's id together with the organization, because two organizations may use the same id.
    fileprivate func name(ofUser user: String) -> String.UTF8View {
        Owner(name: user, organization: organization).text.utf8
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
