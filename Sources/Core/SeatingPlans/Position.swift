import HTTPProtocol

/// A position in a hall's drawing, in thousandths of the plan's unit. y grows downwards. A file's
/// numbers are below 10¹², so sums of a few can't overflow.
struct Position {
    var x: Int64
    var y: Int64

    static let zero = Position(x: 0, y: 0)

    static func + (one: Position, other: Position) -> Position {
        Position(x: one.x + other.x, y: one.y + other.y)
    }

    /// The square of the distance, which is enough for comparisons.
    func squaredDistance(to other: Position) -> Int128 {
        let (width, height) = (Int128(x - other.x), Int128(y - other.y))
        return width * width + height * height
    }

    /// A function that turns positions clockwise around the origin, by thousandths of a degree.
    static func rotation(by angle: Int64) -> (Position) -> Position {
        guard angle != 0 else { return { $0 } }
        let (sine, cosine) = (Self.sine(angle), Self.sine(angle + 90_000))
        return { position in
            let (x, y) = (Int128(position.x), Int128(position.y))
            return Position(
                x: Int64((x * cosine - y * sine) / one), y: Int64((x * sine + y * cosine) / one))
        }
    }

    /// 1.0 in the fixed-point format of `pi` and `sine`.
    private static let one: Int128 = 1_000_000_000_000
    private static let pi: Int128 = 3_141_592_653_590

    /// The sine of an angle in thousandths of a degree, as a multiple of 1 / `one`. It uses
    /// Taylor's series, because the core has no floating point.
    private static func sine(_ angle: Int64) -> Int128 {
        let radians = Int128(angle % 360_000) * pi / 180_000
        var sum: Int128 = 0
        var term: Int128 = radians
        var power: Int128 = 1
        while term != 0 {
            sum += term
            term = -term * radians / one * radians / one / ((power + 1) * (power + 2))
            power += 2
        }
        return sum
    }

    /// `[x, y]`, rounded to the two decimals that a venue keeps.
    var json: JSONValue {
        .array(
            [x, y].map { thousandths in
                let hundredths = (abs(thousandths) + 5) / 10
                guard hundredths % 100 != 0 else {
                    return .integer(thousandths.signum() * hundredths / 100)
                }
                // Adding 100 and dropping the 1 keeps a leading zero, as in `05`.
                let decimals = String(100 + hundredths % 100).dropFirst()
                return .number("\(thousandths < 0 ? "-" : "")\(hundredths / 100).\(decimals)")
            })
    }
}

extension Position {
    /// Reads `{"x": 0, "y": 0}`, or two members with other names.
    init?(_ node: JSONNode?, _ first: String = "x", _ second: String = "y") {
        guard let x = node?[first]?.thousandths, let y = node?[second]?.thousandths else {
            return nil
        }
        self.init(x: x, y: y)
    }
}

extension [Position] {
    /// The top left and bottom right corners of the smallest upright rectangle around them.
    var bounds: (min: Position, max: Position) {
        let (xs, ys) = (lazy.map(\.x), lazy.map(\.y))
        return (
            Position(x: xs.min() ?? 0, y: ys.min() ?? 0),
            Position(x: xs.max() ?? 0, y: ys.max() ?? 0)
        )
    }
}
