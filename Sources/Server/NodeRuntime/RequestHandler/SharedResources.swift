import HTTPConnections
import NodeDirectory
import Primitives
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
