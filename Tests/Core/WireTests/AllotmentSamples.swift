import Inventory
import Primitives

extension CommandSamples.Release {
    static let allotments: [[CommandSamples.Sample]] = [
        CommandForms(
            "c3733d7", "setAllotment", SetAllotment(event: CommandSamples.id(4), name: "Fänclub"),
            { .setAllotment($0) }
        ).with([
            "code": { $0.code = .some("F4N") }, "code taken away": { $0.code = .some(nil) },
            "opensAt": { $0.opensAt = .some(WallTime(.max)) },
            "opensAt taken away": { $0.opensAt = .some(nil) },
            "closesAt": { $0.closesAt = .some(WallTime(-1)) },
            "closesAt taken away": { $0.closesAt = .some(nil) },
        ])
    ]
}
