// The list of fuzz targets. Each target is a piece of code that reads bytes from outside. It has
// properties that must hold for any input, and seeds: valid inputs that fuzzing starts from.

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

/// A property that must hold for every input, but fails for this one.
package struct BrokenProperty: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String
    package init(_ description: String) { self.description = description }
}

/// Throws unless the condition holds.
func require(
    _ condition: Bool, _ property: @autoclosure () -> String
) throws(BrokenProperty) {
    if !condition { throw BrokenProperty(property()) }
}

/// Unwraps the value, or throws.
func require<Value>(
    _ value: Value?, _ property: @autoclosure () -> String
) throws(BrokenProperty) -> Value {
    guard let value else { throw BrokenProperty(property()) }
    return value
}

extension FuzzTarget {
    /// The inputs that fuzzing starts from, which reach deep into the target.
    package var seeds: [[UInt8]] {
        switch self {
        case .request: HTTPSeeds.requests
        case .response: HTTPSeeds.responses
        case .json: HTTPSeeds.strings
        case .text: HTTPSeeds.grammars
        case .signature: HTTPSeeds.signatures
        case .handshake: PeerSeeds.meetings
        case .frames: PeerSeeds.frames
        case .commands: PeerSeeds.batches
        case .log: FileSeeds.logs
        case .configuration: FileSeeds.configurations
        case .seats: FileSeeds.seatingPlans
        case .node: NodeSeeds.inputs
        case .api: APIProperties.seeds
        }
    }

    /// The longest input worth trying.
    package var inputBytesMax: Int {
        switch self {
        case .signature, .text: 256
        case .handshake, .log, .api: 512
        case .json, .response, .seats: 1_024
        case .request, .frames, .commands, .configuration, .node: 2_048
        }
    }
}
