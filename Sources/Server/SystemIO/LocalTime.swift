import Glibc
package import Primitives

/// The local time in a time zone, such as `2027-01-15 19:00 EST`. Nil if the machine's time zone
/// database lacks the zone, because glibc would silently use UTC instead.
///
/// glibc converts times only for the zone in `TZ`, so this function changes the environment. Call
/// it only from the command line, and never while another thread may read the environment.
package func localTime(_ time: WallTime, in zone: String) -> String? {
    let file = "/usr/share/zoneinfo/\(zone)"
    guard !zone.isEmpty, !zone.contains("."), access(file, R_OK) == 0 else { return nil }
    setenv("TZ", ":\(file)", 1)
    tzset()
    var seconds = time_t(time.rawValue / 1_000)
    var parts = tm()
    guard localtime_r(&seconds, &parts) != nil else { return nil }
    var text = [CChar](repeating: 0, count: 64)
    let count = strftime(&text, text.count, "%Y-%m-%d %H:%M %Z", &parts)
    return String(decoding: text[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
}
