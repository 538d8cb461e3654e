import API
import CPages
import HTTPConnections
package import NodeDirectory
import Primitives
import Synchronization
import SystemIO
import Telemetry

/// The limits and documents that all of a node's request handlers share, whatever their threads.
struct SharedResources: Sendable {
    let fixed: FixedDocuments
    let metrics: NodeMetrics
    /// Nil if there are no limits on callers.
    let limiter: CallLimiter?
    let memory: MemoryBudget
    let health: SharedHealth
    let streams: StreamBudget
    let connections: ConnectionAllowance
    let logger: Logger?
    /// Nil if no request is logged.
    let requestLog: RequestLog?
    let keySecrets = KeySecrets()

    init(
        _ configuration: NodeConfiguration, fixed: FixedDocuments, metrics: NodeMetrics,
        mailboxes: NodeMailboxes? = nil, logger: Logger? = nil
    ) {
        self.fixed = fixed
        self.metrics = metrics
        self.logger = logger
        requestLog = RequestLog(configuration.requestLog, logger)
        limiter = CallLimiter(configuration.callRules, metrics)
        memory = mailboxes?.memory ?? MemoryBudget()
        health = mailboxes?.health ?? SharedHealth()
        streams = StreamBudget(bytesPerSecond: configuration.streamBytesPerSecondMax)
        let descriptorsMax = (try? ProcessUsage.descriptorsMax()) ?? .max
        connections = DescriptorBudget(configuration, limit: descriptorsMax).makeAllowance()
    }
}

/// The API's OpenAPI description and the web pages. They are slow to build, and never change.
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

/// The web pages' files, which are embedded in the program.
package enum PageFiles {
    package static let all: [(path: String, bytes: [UInt8])] = {
        var count = 0
        let pages = UnsafeBufferPointer(start: holdfast_pages(&count), count: count)
        return pages.map { page in
            let bytes = Array(UnsafeBufferPointer(start: page.bytes, count: page.size))
            return (String(cString: page.path), bytes)
        }
    }()
}
