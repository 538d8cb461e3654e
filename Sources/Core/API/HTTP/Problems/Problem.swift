package import HTTPProtocol
package import Inventory
package import NodeCore
package import Primitives
import Raft

/// Why a request failed, as reported in a problem document (RFC 9457) and its headers.
package struct Problem: Error, Hashable, Sendable {
    /// An invalid part of the request, such as `seat_ids[2]`, a header or a query parameter.
    package struct FieldError: Hashable, Sendable {
        package var field: String
        package var message: String
    }

    /// A seat that is not available.
    package struct Conflict: Hashable, Sendable {
        package var seat: SeatName
        package var state: SeatConflict.State
    }

    /// Advice for the client in another header.
    package enum Hint: Hashable, Sendable {
        case none
        case retryAfter(seconds: Int)
        /// When to try again, and which quota is used up.
        case limited(CallLimit, seconds: Int)
        case allow(methods: String)
        case authenticate
        /// Send the body uncompressed (RFC 9110 §15.5.16).
        case acceptEncoding
        /// Tells our nginx to ask again, and to pass that answer on (`holdfast-http.conf`).
        case redirectInEdge
    }

    /// The code by which programs tell problems apart.
    package var code: ProblemCode
    /// The code's own status, or 422 for a field whose value is out of range.
    package var status: HTTPStatus
    /// One sentence for people.
    package var detail: String
    package var errors: [FieldError] = []
    package var conflicts: [Conflict] = []
    /// How many seats were available, if the cluster was to choose them.
    package var available: Int?
    /// Why a payment was declined.
    package var reason: String?
    /// Further members of the document, which only one code has.
    package var members: [JSONValue.Member] = []
    package var hint = Hint.none

    package init(_ code: ProblemCode, _ detail: String, available: Int? = nil) {
        self.available = available
        self.code = code
        status = code.status
        self.detail = detail
    }

    /// The field has the wrong form: 400 `invalid_field`.
    static func invalid(_ field: String, _ message: String) -> Problem {
        Problem(.invalidField, field: field, message)
    }

    /// The field has the right form, but its value isn't allowed: 422 `invalid_field`.
    static func unprocessable(_ field: String, _ message: String) -> Problem {
        var problem = Problem(.invalidField, field: field, message)
        problem.status = .unprocessableContent
        return problem
    }

    /// A problem with one field. `message` completes a sentence that begins with the field's name.
    init(_ code: ProblemCode, field: String, _ message: String) {
        self.init(code, "\(field) \(message)\(message.hasSuffix("?") ? "" : ".")")
        errors = [FieldError(field: field, message: message)]
    }

    /// The same problem with a header.
    func with(_ hint: Hint) -> Problem {
        var problem = self
        problem.hint = hint
        return problem
    }
}

extension Problem {
    package init(_ unavailability: Unavailability) {
        switch unavailability {
        case .noLeader:
            self.init(.noLeader, "This node can't reach a leader. Nothing was done.")
        // Nil means that this node has never known its data to be current.
        case .stale(nil, max: _):
            self.init(
                .noLeader,
                "No leader has confirmed this node's data since it started. Try another node.")
        case .stale(let staleness?, let max):
            self.init(
                .noLeader,
                "This node's data was last confirmed \(staleness.rawValue) ms ago; the limit is "
                    + "\(max.rawValue) ms (staleness_max_ms). Try another node.")
        case .overloaded:
            self.init(.overloaded, "The server is overloaded. Nothing was done.")
        case .storageFull:
            self.init(.storageFull, "There is no disk space for this write. Nothing was done.")
        case .memoryFull:
            self.init(.memoryFull, "There is no memory for this request. Nothing was done.")
        case .membersAreOlder:
            self.init(
                .notReady,
                "Some nodes run a version without this call. Upgrade every node. Nothing was "
                    + "done.")
        case .ending:
            self.init(.notReady, "This node no longer serves requests. See its log for the reason.")
        }
        hint = .retryAfter(seconds: 1)
    }
}

extension Problem {
    /// The problem for a hold that is shed under load. A proxy in front of the nodes takes a 503
    /// for a node's failure, and tries all other nodes, which would multiply the load. So requests
    /// that came through a proxy get 429, the status that the proxy gives at its own limits.
    package static func tooManyHolds(for head: RequestHead) -> Problem {
        let isFromEdge = head.fields.first("x-forwarded-for") != nil
        return Problem(
            isFromEdge ? .rateLimited : .overloaded,
            "Buyers who have seats are served first. Repeat the request with the same key."
        ).with(.retryAfter(seconds: 1))
    }

    /// The problem for a caller whose quota is used up for `wait`.
    package init(_ limit: CallLimit, wait: Milliseconds) {
        var seconds = Int((wait.rawValue + 999) / 1_000)
        var rule = "make at most \(limit.quota) of these calls"
        if limit.calls == .unpaidSeats {
            // Ask for an early retry, because the quota refills as soon as another buyer at the
            // same address pays.
            seconds = min(seconds, 60)
            rule = "hold at most \(limit.quota) seats without paying"
        }
        self.init(.rateLimited, "You can \(rule) every \(limit.windowSeconds) s. Nothing was done.")
        hint = .limited(limit, seconds: seconds)
    }
}

extension Problem {
    /// The problem for a rejected transfer of leadership.
    init(_ error: TransferError) {
        switch error {
        case .notLeader:
            self.init(.noLeader, "This node is no longer the leader.")
            hint = .retryAfter(seconds: 1)
        case .unfitTarget:
            self = .unprocessable("to", "must be another voter")
        case .transferring(let successor):
            self.init(.idempotencyInProgress, "A transfer to node \(successor) is in progress.")
            hint = .retryAfter(seconds: 1)
        }
    }
}

extension Problem {
    /// The problem for a rejected membership change.
    init(_ error: MembershipChangeError) {
        switch error {
        case .notLeader:
            self.init(.noLeader, "This node is no longer the leader.")
            hint = .retryAfter(seconds: 1)
        case .transferring(let successor): self.init(TransferError.transferring(to: successor))
        case .noSuccessor:
            self.init(
                .noQuorum, "The node can't be removed until another node becomes the leader.")
        case .changeInProgress:
            self.init(.idempotencyInProgress, "Another membership change is in progress.")
            hint = .retryAfter(seconds: 1)
        case .notAMember(let id): self.init(.notFound, "Node \(id) is not a member.")
        case .inUse(let id):
            self = .unprocessable(
                "node_id", "\(id) belongs to a running member; give the new node another id")
        case .notAVoter(let id): self = .unprocessable("replaces", "must be a voter, not \(id)")
        case .lastVoter:
            self.init(.noQuorum, "This is the last voter, so it can't be removed.")
        case .tooMany(let limit):
            self.init(
                .limitExceeded, "A cluster can have at most \(limit) voters. Remove one first.")
        case .noQuorum(let silent, let withWrongClock):
            var causes: [String] = []
            if !silent.isEmpty { causes.append("\(Self.names(silent)) can't be reached") }
            if !withWrongClock.isEmpty {
                causes.append(
                    "the clock of \(Self.names(withWrongClock)) differs from the leader's")
            }
            self.init(
                .noQuorum,
                "The remaining voters would have no majority because "
                    + "\(causes.joined(separator: ", and ")). Fix this first, or remove the "
                    + "faulty node.")
        }
    }

    private static func names(_ members: [NodeID]) -> String {
        members.map { "\($0)" }.joined(separator: ", ")
    }
}
