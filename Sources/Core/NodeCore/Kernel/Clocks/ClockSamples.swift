// Measures clock skew: how far each peer's wall clock is from this node's, and whether a quorum
// agrees on the time. Every frame from a peer carries the peer's clock.
//
// For example, a peer's frames arrive 300 ms after the time that they carry. Its clock may be 300
// ms behind, or the network may be slow. If a round trip takes 280 ms, at least 20 ms of the
// difference is skew, and only that part counts.

package import Primitives
package import Raft
package import Wire

/// Compares the peers' wall clocks with this node's own.
///
/// Each clock is described by its *origin*, the time that it showed when this node's monotonic
/// clock was zero. If a frame says 12:00:10 and arrives at monotonic second 10, the peer's origin
/// is 12:00:00. Unlike a difference of wall clocks, that stays right if this node's wall clock
/// jumps. Network delay makes an origin too early, so the latest among a few recent samples is the
/// most accurate.
package struct ClockSamples: Sendable {
    /// How a quorum's clocks compare with this node's.
    package enum Agreement: Hashable, Sendable {
        /// The median of a quorum's clocks, minus this node's own.
        case agreed(offset: Milliseconds)
        /// No majority has been heard recently, so nothing can be said.
        case unknown
        /// A majority agrees on a time that is too far from this node's clock.
        case disagreed(offset: Milliseconds)
        /// A majority is heard, but no majority agrees, so any of these clocks may be the wrong
        /// one. Of two clocks, the median is the earlier.
        case undecided(offset: Milliseconds, all: ClosedRange<Milliseconds>)
    }

    private struct Sample {
        /// The peer's wall clock when this node's monotonic clock was zero.
        var origin: WallTime
        /// When the first and the last frame of this sample arrived.
        var begunAt: MonotonicTime
        var receivedAt: MonotonicTime
    }

    private struct Peer {
        var id: NodeID
        var heardAt: MonotonicTime?
        /// The clock in the frame that arrived then.
        var reading: WallTime?
        var samples = Ring<Sample>(capacity: ClockSamples.samplesPerPeer)
        var roundTrip = RoundTrip()
        /// The last member list in the peer's status reports: when it was sent, by the peer's
        /// clock, and when it arrived.
        var list: (sentAt: MonotonicTime, at: MonotonicTime)?
        /// An upper bound for the peer's `origin`, from a round trip. Samples are lower bounds.
        var ceiling: (origin: WallTime, measuredAt: MonotonicTime)?
    }

    private static let samplesPerPeer = 8
    /// Frames that arrive within this time form one sample. After a stall, all delayed frames
    /// arrive at once, and must not replace the older samples.
    private static let sampleSpan = Milliseconds(100)
    private static let freshFor = Milliseconds.seconds(10)
    /// Shorter than `Clocks.gossipTime`, so that frames which waited during a pause never count.
    private static let readingFreshFor = Milliseconds(500)
    /// Longer than `freshFor`, because round trips can be rare. `RoundTrip` times only the first
    /// heartbeat of each round, and a new leader starts no second round until its first entry is
    /// committed. A follower may have to catch up before that.
    private static let roundTripFreshFor = Milliseconds.seconds(60)

    private let own: NodeID
    /// Learners' clocks are sampled, too, but only count once the learners have become voters.
    package var voterSets: VoterSets {
        didSet {
            peers = voterSets.members.filter { $0 != own }
                .map { id in peers.first { $0.id == id } ?? Peer(id: id) }
        }
    }
    /// The other members. Samples of members that stay are kept.
    private var peers: [Peer]
    private let skewMax: Milliseconds
    /// Earlier times of the monotonic clock can't be compared with later ones.
    private var steadySince = MonotonicTime.zero

    package init(of own: NodeID, among voterSets: VoterSets, skewMax: Milliseconds) {
        self.own = own
        self.voterSets = voterSets
        self.skewMax = skewMax
        peers = voterSets.members.filter { $0 != own }.map { Peer(id: $0) }
    }

    /// Records the clock from a frame. Frames from non-members are ignored.
    package mutating func record(_ clock: WallTime, from peer: NodeID, at now: MonotonicTime) {
        guard let slot = slot(of: peer) else { return }
        peers[slot].heardAt = now
        peers[slot].reading = clock
        let origin = WallTime(clock.rawValue - now.milliseconds(since: .zero).rawValue)
        // Merge the frame into the newest sample, if that began only a moment ago.
        if let last = peers[slot].samples.last,
            now.milliseconds(since: last.begunAt) < Self.sampleSpan
        {
            peers[slot].samples[peers[slot].samples.count - 1] = Sample(
                origin: max(last.origin, origin), begunAt: last.begunAt, receivedAt: now)
            return
        }
        if peers[slot].samples.isFull { _ = peers[slot].samples.popFirst() }
        _ = peers[slot].samples.offer(Sample(origin: origin, begunAt: now, receivedAt: now))
    }

    /// Starts to time a heartbeat's round trip.
    package mutating func sent(_ heartbeat: Heartbeat, to peer: NodeID, at now: MonotonicTime) {
        guard let slot = slot(of: peer) else { return }
        peers[slot].roundTrip.begin(heartbeat, at: now)
    }

    /// Takes the heartbeat's response, and the clock that came with it.
    package mutating func received(
        _ response: HeartbeatResponse, with clock: WallTime, from peer: NodeID,
        at now: MonotonicTime
    ) {
        guard let slot = slot(of: peer),
            let askedAt = peers[slot].roundTrip.end(response, at: now)
        else { return }
        let origin = WallTime(clock.rawValue - askedAt.milliseconds(since: .zero).rawValue)
        peers[slot].ceiling = (origin, now)
    }

    /// The echo of a peer's own last member list, which lets the peer time the round trip.
    package func echo(to peer: NodeID, at now: MonotonicTime) -> MemberList.Echo? {
        slot(of: peer).flatMap { peers[$0].list }.map {
            MemberList.Echo(sentAt: $0.sentAt, age: now.milliseconds(since: $0.at))
        }
    }

    /// Takes a member list, and the clock that came with it. If the list echoes one of this node's
    /// own, the peer read its clock after that list had arrived there.
    package mutating func received(
        _ list: MemberList, with clock: WallTime, from peer: NodeID, at now: MonotonicTime
    ) {
        guard let slot = slot(of: peer) else { return }
        peers[slot].list = (list.sentAt, now)
        guard let echo = list.members.first(where: { $0.instance.node == own })?.echo,
            echo.sentAt >= steadySince, echo.sentAt <= now,
            now.milliseconds(since: echo.sentAt) < Self.freshFor
        else { return }
        // By this node's clock, the earliest time at which the peer can have read its own.
        let askedAt = echo.sentAt + echo.age
        guard askedAt <= now else { return }
        let origin = WallTime(clock.rawValue - askedAt.milliseconds(since: .zero).rawValue)
        peers[slot].ceiling = (origin, now)
    }

    /// How long ago the last frame from the peer arrived. Nil if none has since this process
    /// started.
    package func silence(of peer: NodeID, at now: MonotonicTime) -> Milliseconds? {
        guard let slot = slot(of: peer) else { return nil }
        return peers[slot].heardAt.map { now.milliseconds(since: $0) }
    }

    /// This node's own clock counts towards the majority. While the members change, this needs a
    /// majority of each set of voters, like every decision.
    package func agreement(at now: Instant) -> Agreement {
        guard !voterSets.voters.isEmpty else { return .agreed(offset: .zero) }
        // The peers' offsets. They are on the stack, because this runs at every tick. A cluster has
        // at most 22 members: two sets of 7 voters, and 8 learners.
        var known = InlineArray<22, Milliseconds?>(repeating: nil)
        for slot in peers.indices { known[slot] = offset(of: slot, at: now) }
        let isHeard = voterSets.hasMajority { id in
            if id == own { return true }
            guard let slot = slot(of: id) else { return false }
            return known[slot] != nil
        }
        guard isHeard else { return .unknown }
        func hasMajority(near center: Milliseconds) -> Bool {
            voterSets.hasMajority { id in
                let offset = id == own ? .zero : slot(of: id).flatMap { known[$0] }
                return offset.map { isNear($0 - center) } ?? false
            }
        }
        let (median, all) = spread(of: known)
        if hasMajority(near: .zero) { return .agreed(offset: median) }
        // No majority is near this node's clock. Check whether one is near any peer's clock.
        let isOutvoted = peers.indices.contains { known[$0].map(hasMajority) ?? false }
        return isOutvoted ? .disagreed(offset: median) : .undecided(offset: median, all: all)
    }

    /// The member's clock, if it was just heard. What it has shown relies on no monotonic clock,
    /// and delays only make that earlier.
    func reading(of id: NodeID, at now: Instant) -> ClockReading? {
        guard let slot = slot(of: id) else {
            return ClockReading(shown: now.wall, atMost: now.wall)
        }
        guard let shown = peers[slot].reading, let heardAt = peers[slot].heardAt,
            now.monotonic.milliseconds(since: heardAt) <= Self.readingFreshFor
        else { return nil }
        let atMost = ceiling(of: slot, at: now).map {
            $0 + now.monotonic.milliseconds(since: .zero)
        }
        // If the clock has shown more than that, it was set after the round trip.
        return ClockReading(shown: shown, atMost: atMost.flatMap { $0 >= shown ? $0 : nil })
    }

    /// Samples rely on this node's monotonic clock, so they are worthless if it may have jumped.
    package mutating func forgetSamples(at now: MonotonicTime) {
        steadySince = now
        for slot in peers.indices {
            peers[slot] = Peer(id: peers[slot].id, heardAt: peers[slot].heardAt)
        }
    }

    private func slot(of peer: NodeID) -> Int? { peers.firstIndex { $0.id == peer } }

    /// The median and the range of the current voters' offsets, including this node's own.
    private func spread(
        of known: borrowing InlineArray<22, Milliseconds?>
    ) -> (median: Milliseconds, all: ClosedRange<Milliseconds>) {
        // An insertion sort. It begins with this node's own offset, which is zero.
        var offsets = InlineArray<8, Milliseconds>(repeating: .zero)
        var count = 1
        for slot in peers.indices where voterSets.voters.contains(peers[slot].id) {
            guard let offset = known[slot] else { continue }
            var index = count
            while index > 0, offsets[index - 1] > offset {
                offsets[index] = offsets[index - 1]
                index -= 1
            }
            offsets[index] = offset
            count += 1
        }
        return (offsets[(count - 1) / 2], offsets[0]...offsets[count - 1])
    }

    /// Members whose clocks are known to differ too much from this node's.
    package func skewedMembers(at now: Instant) -> [NodeID] {
        peers.indices.filter { offset(of: $0, at: now).map { !isNear($0) } ?? false }
            .map { peers[$0].id }
    }

    private func isNear(_ offset: Milliseconds) -> Bool {
        offset.rawValue.magnitude <= skewMax.rawValue.magnitude
    }

    /// How far a peer's clock is ahead of this node's. Nil if the peer was not heard recently.
    private func offset(of slot: Int, at now: Instant) -> Milliseconds? {
        let origin = WallTime(now.wall.rawValue - now.monotonic.milliseconds(since: .zero).rawValue)
        guard let floor = latestOrigin(of: slot, at: now.monotonic).map({ $0 - origin }) else {
            return nil
        }
        // A peer that seems to be behind may only be far away. If a recent round trip gives an
        // upper bound, take the offset between the bounds that is nearest to zero. For example,
        // bounds of -300 ms and -20 ms give -20 ms, and bounds of -300 ms and +50 ms give 0.
        guard floor < .zero, let ceiling = ceiling(of: slot, at: now) else { return floor }
        return max(floor, min(.zero, ceiling - origin))
    }

    /// The upper bound for the peer's `origin`, if a recent round trip has given one.
    private func ceiling(of slot: Int, at now: Instant) -> WallTime? {
        guard let ceiling = peers[slot].ceiling,
            now.monotonic.milliseconds(since: ceiling.measuredAt) <= Self.roundTripFreshFor
        else { return nil }
        return ceiling.origin
    }

    /// The latest `origin` among the peer's fresh samples, which has the least network delay in it.
    private func latestOrigin(of slot: Int, at now: MonotonicTime) -> WallTime? {
        var latest: WallTime?
        for index in peers[slot].samples.indices {
            let sample = peers[slot].samples[index]
            guard now.milliseconds(since: sample.receivedAt) <= Self.freshFor else { continue }
            latest = max(latest ?? sample.origin, sample.origin)
        }
        return latest
    }
}

/// Times heartbeats to a peer, one at a time. The peer read the clock in its response after the
/// heartbeat had been sent. So the round trip shows how much of the difference may be delay.
private struct RoundTrip: Sendable {
    private typealias Round = (term: Term, number: ReadRound)

    private var newest: Round = (.zero, .zero)
    private var asked: (round: Round, at: MonotonicTime)?

    /// After this time, a heartbeat without a response is abandoned. A response after an outage
    /// would only measure the outage.
    private static let timeout = Milliseconds.seconds(5)

    /// Starts to time the heartbeat, if it is the first of its round. A leader repeats a round's
    /// heartbeat, and a response doesn't say which copy it answers. Only the first copy was
    /// certainly sent before the response.
    mutating func begin(_ heartbeat: Heartbeat, at now: MonotonicTime) {
        let round: Round = (heartbeat.term, heartbeat.round)
        guard round > newest else { return }
        newest = round
        if let asked, asked.round.term == round.term,
            now.milliseconds(since: asked.at) < Self.timeout
        {
            return
        }
        asked = (round, now)
    }

    /// - Returns: when the heartbeat was sent. Nil if the response belongs to no timed heartbeat.
    mutating func end(
        _ response: HeartbeatResponse, at now: MonotonicTime
    ) -> MonotonicTime? {
        guard let asked, asked.round.term == response.term,
            response.round >= asked.round.number
        else { return nil }
        self.asked = nil
        return now.milliseconds(since: asked.at) < Self.timeout ? asked.at : nil
    }
}
