import PaymentProviders
import Primitives
import Testing

@testable import PaymentGateway

@Test(arguments: [400, 403, 500])
func paymentsThatAllFailAreAnIncidentUntilOneSucceeds(status: Int) {
    var failures = CallFailures()
    let times = [0, 20, 40].map { MonotonicTime.zero + .seconds($0) }
    for time in times {
        failures.record(.createPayment, status, at: time)
        failures.record(.fetchPayment, 200, at: time)
        failures.record(.confirmPayment, 400, at: time)
    }
    #expect(failures.incident(at: times[2]) != nil)
    failures.record(.createPayment, 200, at: times[2])
    #expect(failures.incident(at: times[2]) == nil)
}
