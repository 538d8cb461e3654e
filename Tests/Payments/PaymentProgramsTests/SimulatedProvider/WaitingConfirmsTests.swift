import Testing

@testable import HTTPConnections
@testable import PaymentPrograms

/// Which confirms wait for which payment, and how many may wait.
struct WaitingConfirmsTests {
    private func responseSlot(_ number: UInt64) -> ResponseSlot {
        ResponseSlot(connection: ConnectionID(slot: 1, generation: 1), number: number)
    }

    @Test func aPaymentsWaitingConfirmsAreTakenTogetherInOrder() {
        var waiting = PendingConfirms(countMax: 9)
        waiting.add(responseSlot(1), for: "pi_1")
        waiting.add(responseSlot(2), for: "pi_2")
        waiting.add(responseSlot(3), for: "pi_1")
        #expect(waiting.take("pi_1") == [responseSlot(1), responseSlot(3)])
        #expect(waiting.take("pi_1").isEmpty)
        #expect(waiting.take("pi_2") == [responseSlot(2)])
    }

    @Test func theLimitCoversAllPaymentsAndTakingMakesSpace() {
        var waiting = PendingConfirms(countMax: 2)
        waiting.add(responseSlot(1), for: "pi_1")
        #expect(!waiting.isFull)
        waiting.add(responseSlot(2), for: "pi_2")
        #expect(waiting.isFull)
        _ = waiting.take("pi_1")
        #expect(!waiting.isFull)
        #expect(waiting.takeAll().map(\.reference) == ["pi_2"])
        #expect(waiting.takeAll().isEmpty)
    }
}
