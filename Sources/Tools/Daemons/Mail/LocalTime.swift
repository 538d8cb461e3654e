import CommandSupport
import Glibc
import Primitives
import SystemIO

/// A time as the venue's clocks show it.
struct LocalTime {
    let year, day, hour, minute: Int32
    /// 0 for January, and for Sunday.
    let month, weekday: Int
    /// Such as `CET`. Nil if the zone is unknown, and the time is in UTC.
    let zone: String?

    func readsLike(_ other: LocalTime) -> Bool {
        (year, month, day, hour, minute)
            == (other.year, other.month, other.day, other.hour, other.minute)
    }
}

/// Converts times to a venue's time zone, with the C library and the machine's zone files.
extension LocalTime {
    /// The original value of `TZ`, which is set here if it is missing. Read this before other
    /// threads start, because adding an environment variable can crash their `getenv`, but changing
    /// one can't.
    static let machineZone = {
        setenv("TZ", ":/etc/localtime", 0)
        return String(cString: getenv("TZ"))
    }()

    /// The time in the zone, or in UTC if this machine doesn't know the zone.
    init(_ time: WallTime, in zone: String?) {
        var seconds = Int(time.rawValue / 1_000)
        var parts = tm()
        let file = zone.flatMap(Self.file)
        if let file {
            // The C library has only one zone at a time, and only this thread uses it.
            let former = Self.machineZone
            setenv("TZ", ":\(file)", 1)
            tzset()
            localtime_r(&seconds, &parts)
            setenv("TZ", former, 1)
        } else {
            gmtime_r(&seconds, &parts)
        }
        self.init(
            year: parts.tm_year + 1_900, day: parts.tm_mday, hour: parts.tm_hour,
            minute: parts.tm_min, month: Int(parts.tm_mon), weekday: Int(parts.tm_wday),
            zone: file == nil ? nil : String(cString: parts.tm_zone))
    }

    /// Browsers still use old names such as Asia/Calcutta. Debian 13 and Ubuntu 24.04 have no files
    /// for them, but `tzdata.zi` lists each as a line `L NEW OLD`.
    private static func file(ofZone name: String) -> String? {
        let folder = getenv("TZDIR").map { String(cString: $0) } ?? "/usr/share/zoneinfo"
        if FileSystem.isFile("\(folder)/\(name)") { return "\(folder)/\(name)" }
        let lines = ((try? readFile("\(folder)/tzdata.zi")) ?? []).split(separator: 0x0A)
        for line in lines where line.first == UInt8(ascii: "L") {
            let fields = String(decoding: line, as: UTF8.self).split(separator: " ")
            guard fields.count == 3, fields[2] == name else { continue }
            if FileSystem.isFile("\(folder)/\(fields[1])") { return "\(folder)/\(fields[1])" }
        }
        return nil
    }
}
