import HTTPProtocol
import Primitives
import SystemIO

/// What all attempts of one write share, at whichever node they are made.
final class Attempts {
    /// The value of `Holdfast-Call`. The leader carries out only one attempt with this id.
    private(set) var id = Attempts.newID()
    /// Whether an attempt may have had an effect that no answer has reported.
    private(set) var isAnyLost = false

    func record(_ answer: ClusterClient.Answer) {
        if answer.status == 504 || answer.fields.text("holdfast-lost-attempt") != nil {
            isAnyLost = true
        }
        // The leader would repeat this answer to the same id.
        if answer.isInProgress { id = Self.newID() }
    }

    func recordLoss() { isAnyLost = true }

    /// The failure, without a claim that a lost attempt could make false.
    func qualify(_ failure: CommandFailure) -> CommandFailure {
        guard isAnyLost else { return failure }
        var failure = failure
        let known = failure.reason.replacing(" Nothing was done.", with: "")
        failure.reason = "\(known)\nAn attempt got no answer, so the change may have been made."
        return failure
    }

    static func newID() -> String {
        var random = SecureRandom()
        return String(random.nextUInt128(), radix: 36)
    }
}
