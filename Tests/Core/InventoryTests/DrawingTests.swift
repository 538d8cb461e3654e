import Inventory
import Testing

@Suite struct DrawingTests {
    private var world = World()

    init() { world.makeVenue() }

    private func parts(_ byte: UInt8, replacing seen: UInt128? = nil) -> [DrawingPart] {
        DrawingPart.parts(
            of: Array(repeating: byte, count: 70_000), for: World.venue, replacing: seen)
    }

    @discardableResult
    private mutating func apply(_ parts: some Sequence<DrawingPart>) throws -> Outcome? {
        let outcomes = parts.map { world.apply(.system(.drawingPart($0))) }
        try world.expectSameAfterRestart()
        return outcomes.last
    }

    private var drawn: Set<UInt8> { Set(world.inventory.drawing(of: World.venue)?.document ?? []) }

    @Test mutating func drawingAppearsWholeOrNotAtAll() throws {
        try apply(parts(1))
        // A leader fails after two parts, and so does the next one.
        for byte: UInt8 in [2, 3] { try apply(parts(byte).dropLast()) }
        #expect(try apply(parts(2).suffix(1))?.refusal == .layoutIncomplete && drawn == [1])
        world.inventory = try world.restored()
        try apply(parts(3).suffix(1))
        #expect(drawn == [3] && world.inventory.drawing(of: World.venue)?.document.count == 70_000)
    }

    @Test mutating func drawingReplacesOnlyTheVersionTheOrganizerSaw() throws {
        let first = parts(1, replacing: DrawingPart.noDrawing)
        for _ in 1...2 { #expect(try apply(first)?.tag == "drawing") }
        try apply(parts(2, replacing: first[0].hash))
        let late = try apply(parts(3, replacing: first[0].hash))
        #expect(late?.refusal == .feature(.drawing(.replaced)) && drawn == [2])
    }
}
