import CommandSupport
import HTTPProtocol

extension Step {
    /// - Parameter secretFile: the nodes' `webhook_secret_file`, which signs a dispute.
    func take(with client: OrganizerClient, secretFile: String? = nil) throws {
        switch self {
        case .honour: throw CommandError("only `SeatKeeper` sells lost orders")
        case .release(let order): try OrderRepairs.release(order, client)
        case .recordDispute(let order, let payment, let dispute):
            guard let secretFile else {
                throw CommandError.refused("pass the nodes' webhook secret with --secret-file")
            }
            try OrderRepairs.report(dispute, of: payment, of: order, secretFile: secretFile, client)
        case .eraseUser(let user):
            try OrderCommand.erase(user, client, in: client.groupsThatKnowKey.numbers)
        default:
            let request = request
            var headers = request.seller?.headers ?? []
            if let key = request.key { headers.append(("Idempotency-Key", key)) }
            _ = try client.sendWrite(
                request.method, request.path, request.body.bytes, headers: headers)
        }
    }
}

extension CommandError {
    /// A step that can't be taken now, although the cluster answers.
    static func refused(_ reason: String) -> CommandError {
        var failure = CommandError(reason)
        failure.problemCode = "refused"
        return failure
    }

    /// Whether the cluster has refused just this step, so that the repair can go on with others.
    var isRefusal: Bool { problemCode != nil && problem != .unauthenticated && !isNodeUnavailable }
}

/// Returns the cluster's refusal as a value, and throws any other error.
func orRefusal<Value>(_ act: () throws -> Value) throws -> Result<Value, CommandError> {
    do {
        return .success(try act())
    } catch let failure as CommandError where failure.isRefusal {
        return .failure(failure)
    }
}

extension Result {
    var refusal: Failure? { if case .failure(let error) = self { error } else { nil } }
}
