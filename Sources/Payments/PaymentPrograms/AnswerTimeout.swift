package import Primitives

extension Milliseconds {
    /// How long a payment program lets a call wait for the bank. After three seconds, the node
    /// would close the connection and report the program as unreachable.
    package static let paymentAnswerTimeout = Milliseconds(2_500)
}
