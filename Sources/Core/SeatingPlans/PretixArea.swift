import HTTPProtocol
import Primitives

// Converts the decorations in a seating plan of pretix, another ticket shop, to the shapes of a
// drawing.

/// An outline or a label in a drawing.
struct PlanShape {
    var points: [Position]
    var text: String?
    var color: String?

    func json(movedBy shift: Position) -> JSONValue {
        let texts = [("text", text), ("color", color)].compactMap { name, value in
            value.map { JSONValue.Member(name, .string($0)) }
        }
        return .object([.init("points", .array(points.map { ($0 + shift).json }))] + texts)
    }
}

/// An area in a plan of pretix, such as a stage, a table or a text. Its outline and its text are
/// relative to its position, and turn around that position (pretix, seating-plan.schema.json).
struct PretixArea {
    private static let cornersOfCircle: Int64 = 48
    /// A text that is further outside its outline counts as misplaced. Some programs that write
    /// plans give it an absolute position.
    private static let textMargin: Int64 = 40_000

    let node: JSONNode

    /// The area's outline, and a separate label if the text isn't in the middle. Nil if the area is
    /// unreadable.
    func shapes(from origin: Position) -> [PlanShape]? {
        guard let outline else { return nil }
        let anchor = origin + (Position(node["position"]) ?? .zero)
        let rotate = Position.rotation(by: node["rotation"]?.thousandths ?? 0)
        let spot = Position(node["text"]?["position"])
        // Whether the text becomes a shape of its own, at `spot`, instead of the outline's label.
        var isApart = outline.isEmpty
        if !isApart, let spot { isApart = Self.isBesideMiddle(spot, of: outline) }
        let shapes = [
            PlanShape(points: outline, text: isApart ? nil : text, color: color),
            PlanShape(points: isApart && text != nil ? [spot ?? .zero] : [], text: text),
        ]
        return shapes.filter { !$0.points.isEmpty }.map { shape in
            var shape = shape
            shape.points = shape.points.map { anchor + rotate($0) }
            return shape
        }
    }

    /// The corners, relative to the area's position. Empty for a text, and nil if the shape is
    /// unreadable.
    private var outline: [Position]? {
        switch node["shape"]?.label {
        case "text": return []
        case "circle": return Position(node["circle"], "radius", "radius").map(Self.ellipse)
        case "ellipse": return Position(node["ellipse"]?["radius"]).map(Self.ellipse)
        case "polygon":
            let points = node["polygon"]?.elements("points")?.compactMap { Position($0) } ?? []
            // If there are too many points, keep only every `step`th one.
            let step = (points.count - 1) / PlanLimits.points + 1
            return points.count < 2
                ? nil : stride(from: 0, to: points.count, by: step).map { points[$0] }
        // Early plans have only rectangles, and don't name the shape.
        case "rectangle", nil:
            return Position(node["rectangle"] ?? node, "width", "height").map {
                [.zero, Position(x: $0.x, y: 0), $0, Position(x: 0, y: $0.y)]
            }
        default: return nil
        }
    }

    private static let circle = (0..<cornersOfCircle).map {
        Position.rotation(by: $0 * 360_000 / cornersOfCircle)(Position(x: 1_000_000, y: 0))
    }

    private static func ellipse(_ radius: Position) -> [Position] {
        circle.map { Position(x: $0.x * radius.x / 1_000_000, y: $0.y * radius.y / 1_000_000) }
    }

    /// Whether a text's position is away from the outline's middle, but not so far outside that it
    /// counts as misplaced.
    private static func isBesideMiddle(_ spot: Position, of outline: [Position]) -> Bool {
        let (low, high) = outline.bounds
        let axes = [\Position.x, \.y].map { axis in
            let (low, high) = (low[keyPath: axis], high[keyPath: axis])
            return (offset: abs(spot[keyPath: axis] - (low + high) / 2), length: high - low)
        }
        return axes.contains { $0.offset > $0.length / 4 }
            && axes.allSatisfy { $0.offset <= $0.length / 2 + textMargin }
    }

    /// The text on a single line.
    private var text: String? {
        let words = (node["text"]?["text"] ?? node["text"])?.label?.split {
            $0.isWhitespace || PlanLimits.controlCharacterReason(in: String($0)) != nil
        }
        guard let words, !words.isEmpty else { return nil }
        return String(words.joined(separator: " ").unicodeScalars.prefix(PlanLimits.shapeText))
    }

    /// Converts `#rgb`, `#rrggbb` or `rgb(r, g, b)` to `#rrggbb`. Nil for other values, such as
    /// `transparent`.
    private var color: String? {
        guard let text = node["color"]?.label?.lowercased() else { return nil }
        if text.hasPrefix("rgb(") {
            let parts = text.split { !$0.isNumber }.compactMap { UInt8($0) }
            return parts.count == 3 ? "#" + Hex.encode(parts) : nil
        }
        let digits = text.dropFirst()
        guard text.hasPrefix("#"), digits.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
            return nil
        }
        if digits.count == 3 { return "#" + digits.map { "\($0)\($0)" }.joined() }
        return digits.count == 6 ? text : nil
    }
}
