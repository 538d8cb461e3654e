import Glibc
package import Primitives
import Synchronization

/// A time as the clocks of some place show it, by the C library and the machine's zone files.
package struct LocalTime: Sendable {
    package let year, day, hour, minute: Int32
    /// 0 for January, and for Sunday.
    package let month, weekday: Int
    /// Such as `CET` or `+01:00`. Nil if the zone is unknown, and the time is in UTC.
    package let zone: String?
    /// How far these clocks are ahead of UTC.
    package let offsetSeconds: Int64

    /// The time in the zone, or in UTC if this machine doesn't know the zone.
    /// - Parameter zone: a name such as `Europe/Berlin`, or a `fixedZone`.
    package init(_ time: WallTime, in zone: String?) {
        if let offset = zone.flatMap({ Int64($0) }) {
            let minutes = abs(offset) / 60
            let clock = [minutes / 60, minutes % 60].map { "0\($0)".suffix(2) }
            self.init(time, offset, (offset < 0 ? "-" : "+") + clock.joined(separator: ":"))
        } else {
            self = zone.flatMap { Self.all([time], in: $0)?[0] } ?? Self(time, 0, nil)
        }
    }

    private init(_ time: WallTime, _ offsetSeconds: Int64, _ zone: String?) {
        var seconds = Int(time.rawValue / 1_000 + offsetSeconds)
        var parts = tm()
        gmtime_r(&seconds, &parts)
        (year, month, day) = (parts.tm_year + 1_900, Int(parts.tm_mon), parts.tm_mday)
        (weekday, hour, minute) = (Int(parts.tm_wday), parts.tm_hour, parts.tm_min)
        (self.zone, self.offsetSeconds) = (zone, offsetSeconds)
    }

    /// A zone whose clocks never change. Nil unless the offset is less than a day.
    package static func fixedZone(offsetSeconds: Int64) -> String? {
        offsetSeconds.magnitude < 86_400 ? "\(offsetSeconds)" : nil
    }

    /// Such as `2027-01-15 19:00 EST`.
    package var text: String {
        let two = [Int32(month) + 1, day, hour, minute].map { "0\($0)".suffix(2) }
        return "\(year)-\(two[0])-\(two[1]) \(two[2]):\(two[3]) \(zone ?? "UTC")"
    }

    package func readsLike(_ other: LocalTime) -> Bool {
        (year, month, day, hour, minute)
            == (other.year, other.month, other.day, other.hour, other.minute)
    }
}

extension LocalTime {
    /// The original value of `TZ`. The C library has only one zone at a time, which that names.
    private static let machineZone: Mutex<String> = {
        setenv("TZ", ":/etc/localtime", 0)
        return Mutex(String(cString: getenv("TZ")))
    }()

    /// Sets `TZ` if it is missing. Call this before other threads start, because adding an
    /// environment variable can crash their `getenv`, but changing one can't.
    package static func prepareForThreads() { machineZone.withLock { _ in } }

    /// The times in a named zone. Nil if this machine doesn't know it.
    package static func all(_ times: [WallTime], in zone: String) -> [LocalTime]? {
        guard let file = file(ofZone: zone) else { return nil }
        return machineZone.withLock { original in
            setenv("TZ", ":\(file)", 1)
            tzset()
            defer {
                setenv("TZ", original, 1)
                tzset()
            }
            return times.map { time in
                var (seconds, parts) = (Int(time.rawValue / 1_000), tm())
                localtime_r(&seconds, &parts)
                return Self(time, Int64(parts.tm_gmtoff), parts.tm_zone.map { String(cString: $0) })
            }
        }
    }

    /// Browsers still use old names such as Asia/Calcutta. Debian 13 and Ubuntu 24.04 have no files
    /// for them, but `tzdata.zi` lists each as a line `L NEW OLD`.
    private static func file(ofZone name: String) -> String? {
        guard !name.contains(".") else { return nil }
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
