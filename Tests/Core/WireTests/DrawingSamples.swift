import Inventory

extension CommandSamples {
    static let drawings: [[Sample]] = [
        CommandForms(
            "15d7e71", "drawingPart",
            DrawingPart(venue: venue, hash: 7, number: 1, count: 2, bytes: [123, 125]),
            system: { .drawingPart($0) }
        ).with(["that replaces one": { $0.replaces = 6 }])
    ]
}
