package import Inventory

// A small cache of rendered JSON documents, which evicts the least recently used one.

/// Identifies a document's content in the cache.
package enum DocumentKey: Hashable, Sendable {
    /// A venue, with the digest of its changeable details, such as its name and time zone.
    case venue(VenueID, UInt64)
    /// By the layout's hash.
    case layout(UInt128)
    /// By the page's tag, which changes with its content.
    case events(UInt128)
}

extension VenueView {
    var documentKey: DocumentKey { .venue(content.venue, detailsDigest) }
}

/// Rendered documents that many clients request when a sale opens. Each is rendered once, and all
/// answers share its bytes.
struct DocumentCache: Sendable {
    /// Smaller documents aren't kept, because rendering them again is cheaper than searching for
    /// them.
    private static let documentBytesMin = 1_024
    /// Few enough for a linear search.
    private static let countMax = 64

    /// The least recently used document is first.
    private var documents: [(key: DocumentKey, bytes: [UInt8])] = []
    private var byteCount = 0
    /// The limit for all documents together. A single document may be larger.
    private let bytesMax: Int

    init(bytesMax: Int) { self.bytesMax = bytesMax }

    func has(_ key: DocumentKey) -> Bool { documents.contains { $0.key == key } }

    mutating func bytes(of key: DocumentKey, _ render: () -> [UInt8]) -> [UInt8] {
        if let index = documents.firstIndex(where: { $0.key == key }) {
            let document = documents.remove(at: index)
            documents.append(document)
            return document.bytes
        }
        let bytes = render()
        if bytes.count >= Self.documentBytesMin { keep(bytes, of: key) }
        return bytes
    }

    /// Keeps a document of any size.
    mutating func keep(_ bytes: [UInt8], of key: DocumentKey) {
        documents.append((key, bytes))
        byteCount += bytes.count
        while documents.count > 1, documents.count > Self.countMax || byteCount > bytesMax {
            byteCount -= documents.removeFirst().bytes.count
        }
    }
}
