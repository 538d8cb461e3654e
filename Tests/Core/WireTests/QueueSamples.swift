import Inventory
import Primitives

extension CommandSamples.Release {
    private typealias Samples = CommandSamples

    private static func forms<Content>(
        _ kind: String, _ content: Content, _ command: @escaping (Content) -> ShardCommand
    ) -> CommandForms<Content> { CommandForms("c3733d7", kind, content, command) }

    static let queues: [[CommandSamples.Sample]] = [
        forms(
            "setQueue",
            SetQueue(
                event: Samples.id(4), state: .open, ratePerSecond: 1, activeMax: 0,
                sessionSeconds: .max - 1, hasDraw: false, secret: Digest256(high: .max, low: 2)),
            { .setQueue($0) }
        ).with([
            "off": { $0.state = .off }, "paused": { $0.state = .paused },
            "no ratePerSecond": { $0.ratePerSecond = nil }, "no activeMax": { $0.activeMax = nil },
            "no sessionSeconds": { $0.sessionSeconds = nil }, "no hasDraw": { $0.hasDraw = nil },
            "draw": { $0.hasDraw = true },
        ]),
        forms(
            "joinQueue", JoinQueue(event: Samples.id(4), user: "Zoë", ticketBits: .max),
            { .joinQueue($0) }
        ).with(),
        forms("admitNext", AdmitNext(event: Samples.id(4), limit: .max), { .admitNext($0) })
            .with(),
    ]
}

extension CommandSamples {
    private static func forms<Content>(
        _ kind: String, _ content: Content, _ command: @escaping (Content) -> ShardCommand
    ) -> CommandForms<Content> { CommandForms("15d7e71", kind, content, command) }

    static let draws: [[Sample]] = [
        forms(
            "setQueue",
            SetQueue(event: id(4), state: nil, secret: Digest256(high: 1, low: .max)),
            { .setQueue($0) }
        ).with([
            "beacon": {
                $0.state = .open
                $0.beacon = DrawBeacon(chain: "drand-quicknet", round: 34_800_000)
            },
            "beaconValue": { $0.beaconValue = Digest256(high: 5, low: 6) },
            "rejoin": {
                $0.state = .open
                $0.allowsRejoin = true
            },
            "no rejoin": { $0.allowsRejoin = false },
            "everything": {
                $0.state = .paused
                $0.hasDraw = true
                $0.ratePerSecond = 1
                $0.activeMax = 0
                $0.sessionSeconds = 2
                $0.beacon = DrawBeacon(chain: "", round: 0)
                $0.beaconValue = .zero
            },
        ])
    ]
}
