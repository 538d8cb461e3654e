import Primitives
import Testing

@testable import holdfast_bench

struct GapMeterTests {
    private var meter = GapMeter()

    private func at(_ milliseconds: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: milliseconds * 1_000_000)
    }

    private func span(_ milliseconds: UInt64) -> Nanoseconds {
        Nanoseconds(milliseconds * 1_000_000)
    }

    @Test mutating func theGapRunsFromSuccessToSuccess() {
        meter.writeDidStart(at: at(0))
        meter.writeDidStart(at: at(1))
        meter.writeDidSucceed(at: at(10))
        meter.writeDidEnd(at: at(10))
        meter.writeDidStart(at: at(12))
        meter.writeDidSucceed(at: at(50))
        meter.writeDidEnd(at: at(50))
        #expect(meter.longest == span(40))
    }

    @Test mutating func timeWithoutRequestsIsNotAGap() {
        meter.writeDidStart(at: at(0))
        meter.writeDidSucceed(at: at(5))
        meter.writeDidEnd(at: at(5))
        meter.writeDidStart(at: at(1_000))
        meter.writeDidSucceed(at: at(1_007))
        meter.writeDidEnd(at: at(1_007))
        #expect(meter.longest == span(7))
    }

    @Test mutating func aRefusalDoesNotEndAGap() {
        meter.writeDidStart(at: at(0))
        meter.writeDidStart(at: at(0))
        meter.writeDidEnd(at: at(20))
        meter.writeDidStart(at: at(20))
        meter.writeDidSucceed(at: at(90))
        #expect(meter.longest == span(90))
    }

    @Test mutating func refusingTheLastOpenRequestEndsAGap() {
        meter.writeDidStart(at: at(0))
        meter.writeDidEnd(at: at(30))
        #expect(meter.longest == span(30))
    }

    @Test mutating func aSuccessOfAnotherKindAlsoEndsAGap() {
        meter.writeDidStart(at: at(0))
        meter.writeDidSucceed(at: at(40))
        meter.writeDidSucceed(at: at(70))
        meter.writeDidSucceed(at: at(80))
        meter.writeDidEnd(at: at(80))
        #expect(meter.longest == span(40))
    }

    @Test mutating func nothingCountsAfterTheMeterCloses() {
        meter.writeDidStart(at: at(0))
        meter.close(at: at(15))
        meter.writeDidSucceed(at: at(500))
        meter.writeDidEnd(at: at(500))
        meter.writeDidStart(at: at(600))
        meter.close(at: at(900))
        #expect(meter.longest == span(15))
    }
}
