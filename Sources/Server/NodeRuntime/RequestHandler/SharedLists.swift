import API
import HTTPProtocol
import NodeCore

/// Lets equal requests for a list of events share one slot and one query of the core, so that a
/// crowd needs no more slots than one reader. A request joins only a read that is still waiting, so
/// its answer is as fresh as one of its own.
struct SharedLists {
    /// The requests that have joined a read.
    final class Group {
        fileprivate let query: ArraySlice<UInt8>
        fileprivate(set) var requests: [PendingRequest] = []

        fileprivate init(_ query: ArraySlice<UInt8>) { self.query = query }
    }

    /// A group is answered in one step, which must not keep the sale waiting.
    private static let groupSizeMax = 256

    private var open: [ArraySlice<UInt8>: Group] = [:]
    /// The groups whose reads are with the core.
    var underWay: [RequestID: Group] = [:]

    /// An issued key may see other events than the public does.
    static func mayShare(_ incoming: Incoming) -> Bool {
        incoming.endpoint == .listEvents && incoming.issued == nil && !incoming.hasUnconfirmedKey
    }

    /// - Returns: nil if the request has joined a read. Otherwise, a new group for its own read.
    mutating func join(_ request: PendingRequest) -> Group? {
        let query = request.incoming.head.query ?? []
        if let group = open[query], group.requests.count < Self.groupSizeMax {
            group.requests.append(request)
            return nil
        }
        open[query] = Group(query)
        return open[query]
    }

    /// The group's read no longer waits.
    mutating func close(_ group: Group) {
        if open[group.query] === group { open[group.query] = nil }
    }
}
