import Inventory
import NodeDirectory
import Primitives
import SeatStore
import WriteAheadLog

/// Why a node's directory can't be inspected. Each description says what to do.
enum InspectionError: Error, Hashable, Sendable {
    /// The directory can't be used, or its owner can't be determined.
    case directory(StoppedNodeError)
    case store(StoreError)
    case rows(file: String, InventoryRestoreError)
    case log(directory: String, WALError)
    case unreadableEntry(directory: String, LogIndex)
    /// The nodes of two directories belong to different clusters.
    case differentClusters(String, String)
    case unknownEvent(String)
    case unknownSeat(String, event: String)
}

extension InspectionError: CustomStringConvertible {
    var description: String {
        switch self {
        case .directory(let error): "\(error)"
        case .store(let error): "\(error); \(Self.advice)"
        case .rows(let file, let error): "\(file): \(error); \(Self.advice)"
        case .log(let directory, let error): "\(directory): \(error); \(Self.advice)"
        case .unreadableEntry(let directory, let index):
            "\(directory): entry \(index.rawValue) was written by a newer version; use that version"
        case .differentClusters(let one, let other):
            "\(one) and \(other) belong to different clusters and can't be compared"
        case .unknownEvent(let text):
            "this node has no event \(text); find its `event_id` with GET /events"
        case .unknownSeat(let text, let event):
            "event \(event) has no seat \(text); see its seat map"
        }
    }

    private static let advice = "run `holdfast verify` to check everything"
}

extension StoppedNode {
    /// The directory's identity.
    func owner() throws(InspectionError) -> DirectoryIdentity {
        do {
            return try identity()
        } catch {
            throw .directory(error)
        }
    }
}
