import HTTPProtocol
import NodeCore
import Primitives
import Wire

// Checks a key on a node that may have missed a change of the configured keys. A caller gives up
// after a 401, even if it has already taken a buyer's money. So a key that other nodes may know
// gets 503, which makes edges and clients try the next node.

extension KeyStanding {
    /// Throws if the other nodes have revoked this key of the node's own file, or changed its role.
    func check(configured key: APIKey) throws(Problem) {
        guard case .outdated(let valid) = self else { return }
        guard valid.contains(InstalledKeys.fingerprint(of: key.digest)) else { throw .unknownKey }
        let hasOtherRole = KeyRole.allCases.contains { role in
            role != key.role
                && valid.contains(InstalledKeys.fingerprint(of: key.digest, inRole: role.rawValue))
        }
        if hasOtherRole { throw .keysOutdated }
    }

    /// The refusal of a key that this node doesn't know.
    func refusal(ofUnknown text: ArraySlice<UInt8>) -> Problem {
        switch self {
        case .current: return .unknownKey
        case .unknown:
            return .askAnotherNode(
                "This node doesn't know the API key, and can't ask the others if it is new.")
        case .outdated(let valid):
            let fingerprint = InstalledKeys.fingerprint(of: SHA256.digest(Array(text)))
            return valid.contains(fingerprint) ? .keysOutdated : .unknownKey
        }
    }
}

extension Problem {
    fileprivate static var unknownKey: Problem {
        Problem(.unauthenticated, "The API key is unknown.").with(.authenticate)
    }

    fileprivate static var keysOutdated: Problem {
        .askAnotherNode("This node has missed a change of API keys. Try another node.")
    }

    fileprivate static func askAnotherNode(_ detail: String) -> Problem {
        Problem(.notReady, detail).with(.retryAfter(seconds: 1))
    }
}
