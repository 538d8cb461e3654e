import Primitives

/// Counts requests by name in consecutive fixed windows.
struct RateLimits: Sendable {
    private struct Window {
        var number: Int64
        var count = 0
    }

    private var windows: [String: Window] = [:]

    /// Counts a request. Returns false if this window already has `max` requests.
    mutating func admit(
        _ name: String, max: Int, each span: Milliseconds, at now: WallTime
    ) -> Bool {
        let number = now.rawValue / span.rawValue
        var window = windows[name] ?? Window(number: number)
        if window.number != number { window = Window(number: number) }
        guard window.count < max else { return false }
        window.count += 1
        windows[name] = window
        return true
    }
}
