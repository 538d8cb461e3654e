import Inventory

extension Attempt {
    private static func part(_ hash: UInt128, of count: UInt32 = 1) -> SystemCommand {
        .drawingPart(
            DrawingPart(venue: Sale.venue, hash: hash, number: 0, count: count, bytes: [1]))
    }

    static let drawings = [
        Attempt("", part(1)), Attempt("replacing one", part(2), part(1)),
        Attempt("cut off", part(2), part(1, of: 2)),
    ]
}
