/// Whether an input was meaningful to the code that read it. Tests use this to check that a
/// target's properties are reached at all.
package enum Verdict: Hashable, Sendable {
    case accepted
    case refused
}

/// Names each piece of code that reads bytes from outside. A target is a plain function of an
/// input, so both libFuzzer and the unit tests can call it.
package enum FuzzTarget: String, CaseIterable, Sendable {
    case request
    case response
    case json
    case text
    case signature
    case handshake
    case frames
    case commands
    case log
    case configuration
    case seats
    case node
    case api

    /// Reads the input and checks the properties that must always hold. A trap is a finding too.
    @discardableResult
    package func check(_ input: [UInt8]) throws(BrokenProperty) -> Verdict {
        switch self {
        case .request: try RequestProperties.check(input)
        case .response: try ResponseProperties.check(input)
        case .json: try JSONProperties.check(input)
        case .text: try TextProperties.check(input)
        case .signature: try SignatureProperties.check(input)
        case .handshake: try HandshakeProperties.check(input)
        case .frames: try FrameProperties.check(input)
        case .commands: try CommandProperties.check(input)
        case .log: try LogProperties.check(input)
        case .configuration: try ConfigurationProperties.check(input)
        case .seats: try SeatingPlanProperties.check(input)
        case .node: try NodeProperties.check(input)
        case .api: try APIProperties.check(input)
        }
    }
}
