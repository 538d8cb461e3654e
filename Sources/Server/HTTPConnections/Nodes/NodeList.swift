import HTTPProtocol

/// Decides whether a program's configured list of nodes is running out: some of its addresses no
/// longer lead to members, and one more failure or replacement would cut the program off.
///
/// For example, a program lists the nodes 1, 2 and 3, but 2 and 3 have been replaced by 4 and 5. It
/// still works, but only through node 1. The input is a series of *surveys*, in each of which all
/// addresses are asked for their status.
///
/// The program only warns about this. It never connects to the addresses that the cluster reports.
/// Anybody with an operator's API key can change those, and could so make the program send its own
/// API key to them.
struct NodeList {
    /// What an address has answered in one survey.
    enum ProbeResult {
        case status(JSONValue)
        /// The status needs a key that the program lacks, so it has asked for `/readyz`.
        case undisclosed(isReady: Bool)
        case nothing
    }

    private struct Address {
        /// `host:port`
        let name: String
        /// The id of the node that answered last. `name` may differ from that node's `http_url`.
        var node: String?
        /// Whether it leads to several nodes, as a load balancer does.
        var isBalancer = false
        var unreadySurveys = 0
    }

    private struct Member {
        let id: String
        let url: HTTPURL?
        let isHealthy: Bool
    }

    private var addresses: [Address]
    /// As of the last survey in which a node knew a leader.
    private var members: [Member] = []
    /// The number of surveys in a row that have found a shortage.
    private var shortSurveys = 0
    /// Nil while the list is long enough.
    private(set) var shortage: NodeShortage?

    /// A shortage has to last this many surveys, because the nodes learn of a change at different
    /// moments.
    static let shortSurveysMin = 3
    /// Without the status, a removed node looks like one that restarts. So an address counts as
    /// lost once it hasn't been ready for this many surveys, which is three minutes.
    static let unreadySurveysMax = 36

    init(_ names: [String]) { addresses = names.map { Address(name: $0.lowercased()) } }

    /// Records a survey.
    /// - Parameter results: one for each address, in order.
    mutating func record(_ results: [ProbeResult]) {
        var statuses: [JSONValue] = []
        var isUndisclosed = false
        for (index, result) in results.enumerated() {
            addresses[index].unreadySurveys += 1
            switch result {
            case .status(let status):
                statuses.append(status)
                identify(index, by: status)
            case .undisclosed(let isReady):
                isUndisclosed = true
                if isReady { addresses[index].unreadySurveys = 0 }
            case .nothing: break
            }
        }
        learnMembers(from: statuses)
        let found = statuses.isEmpty && isUndisclosed ? shortageByReadiness : shortageByMembers
        shortSurveys = found == nil ? 0 : shortSurveys + 1
        shortage = shortSurveys >= Self.shortSurveysMin ? found : nil
    }

    /// Records which node answers at an address. A new node may take over the address of a dead
    /// one. If the former node is still healthy, the address must be a load balancer's.
    private mutating func identify(_ index: Int, by status: JSONValue) {
        let former = addresses[index].node
        let node = status["node_id"]?.text
        let isFormerHealthy = Self.members(in: status).contains { $0.id == former && $0.isHealthy }
        if former != node, isFormerHealthy { addresses[index].isBalancer = true }
        addresses[index].node = node
    }

    /// Takes the members from the most advanced node that knows a leader. A removed node knows only
    /// the members of its time, so it is believed only if there is nothing else.
    private mutating func learnMembers(from statuses: [JSONValue]) {
        let removed = statuses.filter { $0["removed"] == .boolean(true) }
        let sources =
            members.isEmpty && removed.count == addresses.count
            ? removed : statuses.filter { $0["leader_id"]?.text != nil }
        let commit = { (status: JSONValue) in status["commit_index"]?.integer ?? 0 }
        if let newest = sources.max(by: { commit($0) < commit($1) }) {
            members = Self.members(in: newest)
        }
        members.removeAll { member in removed.contains { $0["node_id"]?.text == member.id } }
    }

    private static func members(in status: JSONValue) -> [Member] {
        guard case .array(let members)? = status["members"] else { return [] }
        return members.map {
            Member(
                id: $0["node_id"]?.text ?? "", url: ($0["http_url"]?.text).flatMap { HTTPURL($0) },
                isHealthy: $0["healthy"] == .boolean(true))
        }
    }

    private func member(at address: Address) -> Member? {
        members.first { $0.id == address.node }
            ?? members.first { $0.url?.authority.text.lowercased() == address.name }
    }

    private var shortageByMembers: NodeShortage? {
        let known = Set(addresses.compactMap { member(at: $0)?.id })
        let lost = addresses.filter { member(at: $0) == nil }
        // There is a shortage if an address leads to no member, and the others lead to fewer than
        // two (or to none, if the cluster has only one). A load balancer may lead to any number.
        guard !lost.isEmpty, known.count < min(2, members.count),
            !addresses.contains(where: \.isBalancer)
        else { return nil }
        // Don't warn if an address has never answered and a member is down. The address may be that
        // member's, under another name than its `http_url`.
        let isMemberDown = members.contains { !$0.isHealthy && !known.contains($0.id) }
        if isMemberDown, lost.contains(where: { $0.node == nil }) { return nil }
        return NodeShortage(
            isCutOff: known.isEmpty, members: members.compactMap { $0.url?.origin })
    }

    private var shortageByReadiness: NodeShortage? {
        let left = addresses.count { $0.unreadySurveys < Self.unreadySurveysMax }
        return left <= 1 && addresses.count > 1
            ? NodeShortage(isCutOff: left == 0, members: []) : nil
    }
}

/// How a program's list of nodes is running out.
struct NodeShortage: Equatable {
    let isCutOff: Bool
    /// The members' addresses. Empty if the program may not read them.
    let members: [String]

    /// - Parameter setting: such as "`--url` in /etc/holdfast-mail/settings".
    func advice(to program: String, toChange setting: String) -> String {
        let state =
            isCutOff
            ? "reaches no member of the cluster"
            : "reaches only one member of the cluster, so one more failure would cut it off"
        let list =
            members.isEmpty
            ? ". `holdfast cluster status` shows them." : ": \(members.joined(separator: " "))"
        return "`\(program)` \(state). Change \(setting), and restart it. List the addresses of "
            + "all members\(list)"
    }
}
