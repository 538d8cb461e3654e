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
        var event: String
        /// The last part of the draw's path: `queue` or `wishes`.
        var list: String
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
    private var known: [String: WallTime] = [:]
    private var lastComplaint = ""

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
        ["queue", "wishes"].map { Draw(event: event, list: $0) }
    }

    private mutating func findDraws() throws(CommandError) {
        let (now, groups) = (SystemClock.wallNow(), cluster.groups)
        let query = [("listed", "any"), ("from", now.text)]
        var events = groups.count > 1 ? [] : try cluster.list("/events", query)
        // A group that is down must not hold up the others' draws.
        for group in groups.count > 1 ? groups.numbers : [] {
            do { events += try cluster.list("/events", query, in: group) } catch { complain(error) }
        }
        for event in events {
            let time = event.time("on_sale_at")
            guard let id = event["event_id"]?.text, let time, time <= now + Self.lead,
                known.updateValue(time, forKey: id) != time
            else { continue }
            draws.formUnion(Self.draws(of: id))
        }
    }

    /// Nil if there is no such draw, or it names no round of this chain.
    private func state(
        of draw: Draw
    ) throws(CommandError) -> (round: Int64, hasValue: Bool, isDrawn: Bool)? {
        guard let found = try cluster.readIfKnown(path("/events", draw.event, "/\(draw.list)")),
            let shown = found["draw"], let beacon = shown["beacon"],
            beacon["chain"]?.text == Drand.quicknet, let round = beacon["round"]?.integer
        else { return nil }
        // A draw without entries needs no value. A draw's secret is published once it is drawn.
        let isEmpty = shown["entries"]?.integer == 0
        return (round, beacon["value"]?.text != nil || isEmpty, shown["secret"] != nil)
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
                let name = "\(draw.event)/\(draw.list)"
                if state.isDrawn {
                    say("\(name): the draw has taken place without round \(state.round)")
                    areAllServed = false
                } else if Drand.time(ofRound: state.round) <= SystemClock.wallNow() {
                    let body = #"{"value": "\#(try value(ofRound: state.round))"}"#
                    let target = path("/events", draw.event, "/\(draw.list)")
                    _ = try cluster.sendWrite(.put, target, Array(body.utf8))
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
                let document = answer.document
                let signature = (document?["signature"]?.text).flatMap { Hex.decode($0.utf8) }
                if let value = signature.map({ Hex.encode(SHA256.digest($0).bytes) }),
                    value == document?["randomness"]?.text, document?["round"]?.integer == round
                {
                    fetched[round] = value
                    return value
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
