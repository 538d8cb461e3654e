/// A client's clock. Tests use one that advances only when the client waits.
struct ClientClock: Sendable {
    var now: @Sendable () -> ContinuousClock.Instant
    var wait: @Sendable (Duration) async throws -> Void

    static let system = ClientClock(
        now: { ContinuousClock.now }, wait: { try await Task.sleep(for: $0) })
}
