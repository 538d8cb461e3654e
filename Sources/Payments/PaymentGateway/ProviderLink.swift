import PaymentProviders

/// Makes calls to a provider, or to a proxy that does.
protocol ProviderLink {
    /// Makes the call. A later `takeAnswers` returns its answer.
    func send(_ request: WebRequest, as call: UInt64)

    /// The answers since the last call. Call it after each turn of the loop.
    func takeAnswers() -> [ProviderAnswer]
}

/// A list of a hundred payments has a few hundred KiB.
let answerBytesMax = 16 << 20

/// The result of a call.
struct ProviderAnswer {
    let call: UInt64
    /// Nil if no response arrived.
    let response: WebResponse?
    /// Why no response arrived.
    var failure = ""
}
