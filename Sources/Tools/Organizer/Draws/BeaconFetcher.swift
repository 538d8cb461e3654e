import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast draw beacon`: fetches random values from drand, and passes them to the cluster.
///
/// A draw shuffles the buyers who arrived before a sale opened. To show that nobody has rigged it,
/// the draw names in advance a *round* of drand, a public source of randomness (a *beacon*). Nodes
/// don't contact drand, so this command waits until that round is published, fetches its value from
/// a *relay* (one of drand's servers), and sends it to the event's draw.
struct BeaconFetcher {
    /// The draw of an event's waiting room, or of its ballot (a lottery for seats).
    private struct Draw: Hashable {
        /// The raw value is the last part of the draw's path.
        enum Kind: String, CaseIterable {
            case waitingRoom = "queue"
            case ballot = "wishes"
        }

        var event: String
        var kind: Kind

        var target: String { path("/events", event, "/\(kind.rawValue)") }
    }

    /// How long before its sale an event's draws are first polled.
    private static let lead = Milliseconds.seconds(30)
    private static let listingInterval = Milliseconds.seconds(10)

    private let cluster: OrganizerClient
    /// The client for drand. It has no key, so that the organizer's key never goes to a relay.
    private let drand: ClusterClient
    /// The relays in the order in which they are asked. A relay that fails moves to the end.
    private(set) var relays: [String]
    /// The values that were fetched, by round, because many draws may name the same round.
    private var fetched: [Int64: String] = [:]
    private var draws: Set<Draw> = []
    /// The `on_sale_at` of each event when its draws were added.
    private var saleStarts: [String: WallTime] = [:]
    private var lastComplaint: String?

    init(_ arguments: ParsedArguments) throws(CommandError) {
        let spares = arguments.values("--url").dropLast().map(\.withoutTrailingSlashes)
        cluster = try OrganizerClient(arguments, spares: spares)
        drand = try ClusterClient(keyFile: nil)
        let named = arguments.values("--drand").map(\.withoutTrailingSlashes)
        relays = named.isEmpty ? Drand.relays : named
    }

    /// Serves one event's draws, and returns when none of them waits any more.
    mutating func run(for event: String) throws(CommandError) -> Int32 {
        _ = try cluster.read(path("/events", event))
        var rounds: [Draw: Int64] = [:]
        for draw in Self.draws(of: event) { rounds[draw] = try state(of: draw)?.round }
        guard let last = rounds.values.max() else {
            throw CommandError("this event has no draw that names a round of \(Drand.quicknet)")
        }
        say("\(event): round \(last) appears at \(Drand.time(ofRound: last).text)")
        draws = Set(rounds.keys)
        var areAllServed = true
        while true {
            if !deliver() { areAllServed = false }
            if draws.isEmpty { return areAllServed ? ExitCode.success : ExitCode.failure }
            SystemClock.sleep(until: SystemClock.monotonicNow() + .seconds(1))
        }
    }

    /// Serves all events, until the process is stopped.
    mutating func run() throws(CommandError) -> Never {
        try findDraws()
        say("waiting for draws that name a round of \(Drand.quicknet)")
        while true {
            let end = SystemClock.monotonicNow() + Self.listingInterval
            while SystemClock.monotonicNow() < end {
                _ = deliver()
                SystemClock.sleep(until: SystemClock.monotonicNow() + .seconds(1))
            }
            do { try findDraws() } catch { complain(error) }
        }
    }

    private static func draws(of event: String) -> [Draw] {
        Draw.Kind.allCases.map { Draw(event: event, kind: $0) }
    }

    private mutating func findDraws() throws(CommandError) {
        let now = SystemClock.wallNow()
        let groups = cluster.groups
        let query = [("listed", "any"), ("from", now.text)]
        var events = groups.count > 1 ? [] : try cluster.list("/events", query)
        // A group that is down must not hold up the others' draws.
        for group in groups.count > 1 ? groups.numbers : [] {
            do { events += try cluster.list("/events", query, in: group) } catch { complain(error) }
        }
        for event in events.map(EventOverview.init) {
            guard let id = event.id, let time = event.onSaleAt?.wallTime, time <= now + Self.lead,
                saleStarts.updateValue(time, forKey: id) != time
            else { continue }
            draws.formUnion(Self.draws(of: id))
        }
    }

    /// Nil if there is no such draw, or it names no round of drand's chain `quicknet`.
    private func state(of draw: Draw) throws(CommandError) -> DrawState? {
        DrawState(try cluster.readIfKnown(draw.target)?["draw"])
    }

    /// Passes in every value that is due. Failures are tried again at the next call.
    /// - Returns: false if a draw has taken place without its value.
    private mutating func deliver() -> Bool {
        var areAllServed = true
        for draw in draws {
            do throws(CommandError) {
                guard let state = try state(of: draw), !state.hasValue else {
                    draws.remove(draw)
                    continue
                }
                let name = "\(draw.event)/\(draw.kind.rawValue)"
                if state.isDrawn {
                    say("\(name): the draw has taken place without round \(state.round)")
                    areAllServed = false
                } else if Drand.time(ofRound: state.round) <= SystemClock.wallNow() {
                    let body = #"{"value": "\#(try value(ofRound: state.round))"}"#
                    _ = try cluster.sendWrite(.put, draw.target, Array(body.utf8))
                    say("\(name): passed in round \(state.round)")
                } else {
                    continue
                }
                draws.remove(draw)
            } catch {
                complain(error)
            }
        }
        if draws.isEmpty { fetched = [:] }
        return areAllServed
    }

    /// Fetches a round's random value, which must be the SHA-256 of the round's signature. The
    /// signature itself isn't verified, so the relay is trusted until somebody checks the draw with
    /// another relay.
    private mutating func value(ofRound round: Int64) throws(CommandError) -> String {
        if let value = fetched[round] { return value }
        var reasons: [String] = []
        for relay in relays {
            let url = Drand.url(ofRound: round, at: relay)
            do throws(CommandError) {
                let answer = try drand.send(.init(method: .get, url: url), with: .none)
                if let relayed = RelayedRound(answer.document), relayed.round == round {
                    fetched[round] = relayed.value
                    return relayed.value
                }
                reasons.append("\(url) has answered \(answer.status) without that round")
            } catch {
                reasons.append(error.reason)
            }
            relays.append(relays.removeFirst())
        }
        throw CommandError(reasons.joined(separator: "; "))
    }

    private func say(_ line: String) { writeToStandardOutput(line + "\n") }

    private mutating func complain(_ failure: CommandError) {
        let text = "warning: \(failure); trying again\n"
        if text != lastComplaint { writeToStandardError(text) }
        lastComplaint = text
    }
}

/// drand (drand.love) is a public source of randomness. Its chain "quicknet" publishes a value
/// every three seconds, and numbers these rounds from 1.
enum Drand {
    static let quicknet = "drand-quicknet"
    /// The public relays that drand's documentation lists, run by three organizations.
    static let relays = [
        "https://api.drand.sh", "https://drand.cloudflare.com", "https://api2.drand.sh",
        "https://api3.drand.sh", "https://api.drand.secureweb3.com:6875",
    ]
    private static let hash = "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971"
    private static let genesis = WallTime(1_692_803_367_000)

    /// When the round is published. Huge rounds are clamped to a time that never comes.
    static func time(ofRound round: Int64) -> WallTime {
        genesis + .seconds(3 * (min(max(round, 1), 1 << 40) - 1))
    }

    static func url(ofRound round: Int64, at relay: String = relays[0]) -> String {
        "\(relay)/\(hash)/public/\(round)"
    }
}

/// How far a draw that waits for a round of drand has come.
private struct DrawState {
    let round: Int64
    let hasValue, isDrawn: Bool

    init?(_ draw: JSONValue?) {
        guard let draw, let beacon = draw["beacon"], beacon["chain"]?.text == Drand.quicknet,
            let round = beacon["round"]?.integer
        else { return nil }
        self.round = round
        // A draw without entries needs no value.
        hasValue = beacon["value"]?.text != nil || draw["entries"]?.integer == 0
        // A draw's secret is published once it is drawn.
        isDrawn = draw["secret"] != nil
    }
}

/// A relay's answer.
private struct RelayedRound {
    let round: Int64
    let value: String

    /// Nil unless the value is the SHA-256 of the signature.
    init?(_ answer: JSONValue?) {
        guard let signature = (answer?["signature"]?.text).flatMap({ Hex.decode($0.utf8) }),
            let round = answer?["round"]?.integer
        else { return nil }
        self.round = round
        value = Hex.encode(SHA256.digest(signature).bytes)
        guard value == answer?["randomness"]?.text else { return nil }
    }
}
