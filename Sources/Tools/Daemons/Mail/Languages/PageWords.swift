import Primitives

/// The web pages' files, which are embedded in the program.
package typealias EmbeddedPages = [(path: String, bytes: [UInt8])]

/// The words that letters share with the buyer's page. They are read from its `strings.*.js`.
struct PageWords {
    private(set) var free = "", total = "", offered = ""
    private var accessible = "", standingPlace = "", seatInRow = ""

    init() {}

    init(_ language: String, in pages: EmbeddedPages) {
        let path = "buyer/strings.\(language).js"
        let script = String(decoding: pages.first { $0.path == path }?.bytes ?? [], as: UTF8.self)
        let lines = script.split(separator: "\n")
        func literal(_ key: String, number: Int = 0, quote: Character = "\"") -> String {
            let entry = lines.drop { !$0.hasPrefix("  \(key):") }.prefix(3).joined()
            let pieces = entry.split(separator: quote)
            invariant(pieces.count > 2 * number + 1, "\(path) lacks \(key)")
            return String(pieces[2 * number + 1])
        }
        (free, total, offered) = (literal("freeOfCharge"), literal("total"), literal("offered"))
        accessible = literal("legendAccessible")
        standingPlace = literal("seat", quote: "`")
        seatInRow = literal("seat", number: 1, quote: "`")
    }

    func name(of seat: Show.Seat) -> String {
        let values = ["section": seat.section, "row": seat.row ?? "", "seat": seat.label]
        let name = (seat.row == nil ? standingPlace : seatInRow).split { "${}".contains($0) }
            .map { values[String($0)].map(Self.isolated) ?? String($0) }.joined()
        return seat.isAccessible ? "\(name), \(accessible)" : name
    }

    /// A name that is written from the right must not turn round the numbers beside it.
    private static func isolated(_ name: String) -> String {
        let scripts: [ClosedRange<UInt32>] = [0x590...0x8FF, 0xFB1D...0xFDFF, 0xFE70...0xFEFC]
        let isFromRight = name.unicodeScalars.contains { sign in
            scripts.contains { $0 ~= sign.value }
        }
        return isFromRight ? "\u{2068}\(name)\u{2069}" : name
    }
}
