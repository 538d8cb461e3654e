import Primitives
import SystemIO

/// Stores the start time that each buyer was last told (`KnownStart`), so that a mail about a
/// postponed show can name the former date too. Without the buyer's line, the mail names only the
/// new date.
///
/// Each start is a line `KEY MILLISECONDS ZONE shown|announced`. The file is appended to, so a
/// key's last line counts.
///
/// The show's length and a digest of its venue follow in a second line, `KEY MILLISECONDS DIGEST`.
/// A start may lack that line.
struct KnownStartsFile {
    private enum Mark: String {
        case shown, announced
    }

    private(set) var starts: [String: KnownStart] = [:]
    private let path: String
    private var disk = PosixDisk()
    private var linesUntilRewrite = 0

    /// How long after its time a start is kept. A postponed show may get its new date long after
    /// the former one.
    private static let ageMax = Milliseconds.seconds(90 * 86_400)
    /// Beyond this, the earliest shows are forgotten.
    private static let keptMax = 200_000

    /// - Parameter path: with its folder.
    init(_ path: String, at now: WallTime) throws(DiskError) {
        self.path = path
        let bytes = FileSystem.exists(path) ? try disk.readFile(path) : []
        for line in bytes.split(separator: UInt8(ascii: "\n")) {
            let fields = String(decoding: line, as: UTF8.self).split(separator: " ").map(
                String.init)
            // A crash may have cut the last line short.
            guard fields.count >= 3, let time = Int64(fields[1]), 0..<(1 << 48) ~= time
            else { continue }
            let isDetailsLine =
                fields.count == 3 && fields[2].count == 32 && fields[2].allSatisfy(\.isHexDigit)
            if isDetailsLine {
                starts[fields[0]]?.details = .init(
                    length: Milliseconds(time), venueDigest: fields[2])
            }
            guard fields.count == 4, let mark = Mark(rawValue: fields[3]) else { continue }
            starts[fields[0]] = KnownStart(
                time: WallTime(time), zone: fields[2] == "-" ? nil : fields[2],
                isAnnounced: mark == .announced)
        }
        try rewrite(at: now)
    }

    /// Saves the starts that a letter has given. They are durable when this returns.
    mutating func record(_ given: [String: KnownStart], at now: WallTime) throws(DiskError) {
        let new = given.filter { key, start in
            // Showing an announced start again must not remove its mark `announced`.
            var announced = start
            announced.isAnnounced = true
            return starts[key] != start && starts[key] != announced
        }
        guard !new.isEmpty else { return }
        starts.merge(new) { $1 }
        linesUntilRewrite -= new.count
        guard linesUntilRewrite > 0, FileSystem.exists(path) else { return try rewrite(at: now) }
        let file = try disk.open(path, mode: .existing)
        defer { disk.close(file) }
        try disk.write(file, at: disk.size(file), new.flatMap(Self.line))
        try disk.sync(file)
    }

    private mutating func rewrite(at now: WallTime) throws(DiskError) {
        let kept = starts.filter { now < $0.value.time + Self.ageMax }
            .sorted { ($0.value.time, $0.key) < ($1.value.time, $1.key) }.suffix(Self.keptMax)
        starts = Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) })
        linesUntilRewrite = max(1_000, starts.count)
        let name = String(path.split(separator: "/").last ?? "")
        try disk.writeFile(name, in: String(path.dropLast(name.count)), kept.flatMap(Self.line))
    }

    private static func line(key: String, start: KnownStart) -> [UInt8] {
        let state = (start.isAnnounced ? Mark.announced : .shown).rawValue
        let details = start.details.map { "\(key) \($0.length.rawValue) \($0.venueDigest)\n" } ?? ""
        return Array("\(key) \(start.time.rawValue) \(start.zone ?? "-") \(state)\n\(details)".utf8)
    }
}
