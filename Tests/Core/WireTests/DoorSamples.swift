import Inventory
import Primitives

extension CommandSamples {
    static let door: [[Sample]] = [
        CommandForms(
            "15d7e71", "admitGuests", AdmitGuests(event: id(1), scans: [Scan(code: "c")]),
            { .feature(.door(.admit($0))) }
        ).with([
            "reported": {
                $0.scans.append(Scan(code: "d", gate: "Süd", id: "s", at: WallTime(9)))
                $0.isBatch = true
            }
        ]),
        CommandForms(
            "15d7e71", "letOut", LetOut(event: id(1), code: "c"),
            { .feature(.door(.letOut($0))) }
        ).with(),
    ]
}
