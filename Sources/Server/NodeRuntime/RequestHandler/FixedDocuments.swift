import API
import CPages
package import NodeDirectory
import Synchronization

/// The API's description and the web pages. They are slow to build, and never change.
package struct FixedDocuments: Sendable {
    let description: LazyDescription
    let pages: WebPages

    package init(_ configuration: NodeConfiguration) {
        description = LazyDescription(configuration.api)
        pages = WebPages(PageFiles.all, configuration.api, configuration.paymentForm)
    }
}

/// Builds the API's description for its first reader, so that a node's start doesn't wait for it.
final class LazyDescription: Sendable {
    private let configuration: APIConfiguration
    private let built = Mutex<APIDescription?>(nil)

    init(_ configuration: APIConfiguration) { self.configuration = configuration }

    var value: APIDescription {
        built.withLock { built in
            if let built { return built }
            var size = 0
            let file = Array(UnsafeBufferPointer(start: holdfast_descriptions(&size), count: size))
            let description = APIDescription(configuration, Descriptions(parsing: file))
            built = description
            return description
        }
    }
}
