import Primitives

/// The events whose webhooks a stand-in (a test double of a payment provider) still has to deliver.
/// Some are sent twice, and each copy gets its own response.
struct WebhookOutbox: Sendable {
    /// The delivery state of an event's copies.
    private struct Delivery {
        var event: ProviderEvent
        /// The number of copies that are still to be sent.
        var waiting: Int
        /// The number of copies that were sent and have no response yet.
        var unanswered = 0
        var failures = 0
    }

    private var deliveries: [String: Delivery] = [:]
    private var schedule = Schedule<String>()

    private static let pauseMax = Milliseconds.seconds(4_096)
    private static let pauseDoublingsMax = 13

    mutating func add(_ event: ProviderEvent, delays: [Milliseconds]) {
        guard !delays.isEmpty else { return }
        deliveries[event.id] = Delivery(event: event, waiting: delays.count)
        for delay in delays { schedule.add(event.id, at: event.time + delay) }
    }

    /// Returns the events that are due to be sent.
    mutating func take(at now: WallTime) -> [ProviderEvent] {
        var events: [ProviderEvent] = []
        while let (id, _) = schedule.next(by: now) {
            guard var delivery = deliveries[id], delivery.waiting > 0 else { continue }
            delivery.waiting -= 1
            delivery.unanswered += 1
            deliveries[id] = delivery
            events.append(delivery.event)
        }
        return events
    }

    /// Records that a copy was acknowledged. Any unsent copies are still sent.
    mutating func acknowledge(_ id: String) {
        guard var delivery = deliveries[id] else { return }
        delivery.unanswered = max(0, delivery.unanswered - 1)
        deliveries[id] = delivery.unanswered + delivery.waiting > 0 ? delivery : nil
    }

    /// Schedules a retry of an unacknowledged copy, until the provider's retry period ends. The
    /// pause doubles each time, up to 68 min.
    mutating func postpone(
        _ id: String, at now: WallTime, pauseMin: Milliseconds, period: Milliseconds
    ) {
        guard var delivery = deliveries[id], delivery.unanswered > 0 else { return }
        delivery.unanswered -= 1
        let doublings = min(delivery.failures, Self.pauseDoublingsMax)
        let pause = min(Milliseconds(pauseMin.rawValue << doublings), Self.pauseMax)
        delivery.failures += 1
        if now + pause - delivery.event.time <= period {
            delivery.waiting += 1
            schedule.add(id, at: now + pause)
        }
        deliveries[id] = delivery.unanswered + delivery.waiting > 0 ? delivery : nil
    }

    /// Stops all deliveries of the event.
    mutating func remove(_ id: String) { deliveries[id] = nil }

    /// Marks all events so far as older than the new secret.
    mutating func secretDidChange() {
        deliveries = deliveries.mapValues { delivery in
            var delivery = delivery
            delivery.event.isOlderThanSecret = true
            return delivery
        }
    }
}
