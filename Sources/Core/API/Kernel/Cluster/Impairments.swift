package import NodeCore

extension NamedSchema {
    static let impairment = ResponseBody<Impairment>("Impairment") { impairment, fields in
        fields.always("code", impairment?.code, as: .oneOf(Impairment.allCases.map(\.code)))
        fields.always("detail", impairment?.detail)
    }
}

extension Impairment {
    /// The name in probes and `GET /cluster/status`.
    package var code: String {
        switch self {
        case .storageFull: "storage_full"
        case .memoryFull: "memory_full"
        case .logClockAhead: "log_clock_ahead"
        case .writesStalled: "writes_stalled"
        case .overloaded: "overloaded"
        case .stateDisputed: "state_disputed"
        case .diskFull: "disk_full"
        case .logStalled: "log_stalled"
        case .clockDiffers: "clock_differs"
        case .filesDamaged: "files_damaged"
        }
    }

    /// A description of what doesn't work, for operators.
    package var detail: String {
        switch self {
        case .storageFull:
            "Too many nodes are low on disk space. New holds, events and venues are rejected."
        case .memoryFull: "A node is low on memory. New holds, events and venues are rejected."
        case .logClockAhead:
            "The log's clock is ahead of the nodes' clocks, so sales open and close too early."
        case .writesStalled:
            "All writes fail because too few nodes have a working disk with free space. Reads work."
        case .overloaded: "New holds are rejected until this leader's SQLite files have caught up."
        case .stateDisputed: "The nodes disagree about the data, so there is no leader."
        case .diskFull: "This node's disk is nearly full or rejects writes."
        case .logStalled: "This node can't lead because its disk is too slow for the log."
        case .clockDiffers:
            "This node's clock differs from the other nodes'. It leads only if no majority agrees."
        case .filesDamaged:
            "A file on this node is damaged. Read the runbook before you restart the node."
        }
    }
}
