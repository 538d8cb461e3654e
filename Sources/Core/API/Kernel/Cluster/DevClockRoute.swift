package import HTTPProtocol
package import Primitives

/// The body of `POST /dev/clock`, which moves the clock of `holdfast dev` forward, so that a shop's
/// tests needn't wait for holds to expire.
package struct ClockAdvance: RequestBody {
    /// Fifty years, for one request and for all of them together.
    package static let secondsMax: UInt32 = 50 * 365 * 86_400

    fileprivate var seconds: UInt32 = 0

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("advance_seconds", &seconds, IntegerKind(0...Self.secondsMax))
    }
}

extension Route {
    /// Only the node of `holdfast dev` has this route, so it isn't in `Route.all`.
    static let advanceClock = Route(
        .advanceClock, .post, "/dev/clock", for: .admin, "Advance the clock", [.anyNode],
        body: .json(NamedSchema("ClockAdvance") { _ in ClockAdvance().schema }),
        answers: []
    ) { request, _ throws(Problem) in
        do throws(Problem) {
            return .advanceClock(.seconds(Int64(try request.body(ClockAdvance()).seconds)))
        } catch {
            // This route answers every invalid body with 400, although other routes answer a number
            // that is out of range with 422.
            var problem = error
            problem.status = .badRequest
            throw problem
        }
    }
}

extension Incoming {
    package func clockResponse(now: WallTime) -> HTTPResponse {
        var response = HTTPResponse(.ok)
        json(.ok, over: &response, headers: { _ in }, { $0.always("now", now) })
        return response
    }

    /// The answer if the clock would be too far ahead.
    package func clockRefusal(secondsLeft: Int64) -> HTTPResponse {
        problemResponse(
            .invalid(
                "advance_seconds",
                "must be at most \(secondsLeft), because the clock can be at most 50 years ahead"))
    }

    /// The answer if the new time can't be stored.
    package func clockRefusal(reason: String) -> HTTPResponse {
        problemResponse(Problem(.notReady, "The clock wasn't advanced: \(reason)."))
    }
}
