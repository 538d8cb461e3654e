import API
import CPages
package import NodeDirectory
import Synchronization
import SystemIO

/// The API's description and the web pages. They are slow to build, and never change.
package struct FixedDocuments: Sendable {
    let description: LazyDescription
    let pages: WebPages

    /// - Parameter inBackground: builds the description on a thread of its own, so that neither a
    ///   node's start nor its first reader during a sale has to wait for it.
    package init(_ configuration: NodeConfiguration, inBackground: Bool = false) {
        let description = LazyDescription(configuration.api)
        let build: @Sendable () -> Void = { _ = description.value }
        if !inBackground || (try? Thread.start(name: "holdfast-docs", build)) == nil { build() }
        self.description = description
        pages = WebPages(PageFiles.all, configuration.api, configuration.paymentForm)
    }
}

/// Builds the API's description once. A reader that comes earlier waits until it is complete.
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
