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
