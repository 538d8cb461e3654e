import HTTPProtocol
import Primitives
import SystemIO

/// One client's connection: its socket, its requests and responses, and its deadline.
final class Connection {
    let id: ConnectionID
    let socket: StreamSocket
    var registration: Registration?
    /// The socket events that the loop reports.
    var interest = Interest.read
    /// Unchecked, because a value can't call back into the code that is changing it. This saves an
    /// exclusivity check on each call.
    @exclusivity(unchecked) var pipeline: Pipeline
    var wait = Pipeline.Wait.forRequest
    /// Nil while it waits for the service.
    var deadline: MonotonicTime?

    /// The request with a live response, and when that response ends.
    var live: (place: ResponsePlace, until: MonotonicTime)?

    /// The head whose body is being read.
    var pendingHead: RequestHead?
    /// The response to that head, if the service has rejected it.
    var rejection: HTTPResponse?
    /// Its shares of the server's `inputBytes` and `outputBytes`.
    var inputBytes = 0
    var outputBytes = 0
    /// Whether the server's next `flush` visits it.
    var isDirty = false
    /// Whether received requests wait for the next iteration.
    var isPostponed = false
    /// Whether it has been used since the last sweep, and may therefore keep spare buffers.
    var wasUsed = false

    init(id: ConnectionID, socket: consuming StreamSocket, limits: HTTPServerLimits) {
        self.id = id
        self.socket = socket
        pipeline = Pipeline(limits: limits)
    }

    /// A busy connection reuses its buffers, but tens of thousands of idle ones must not keep them.
    func freeSpareMemory() {
        guard wasUsed else { return }
        wasUsed = false
        pipeline.parser.freeSpareMemory()
        pipeline.output.freeSpareMemory()
    }
}
