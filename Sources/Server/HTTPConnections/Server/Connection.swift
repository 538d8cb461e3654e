import HTTPProtocol
import Primitives
import SystemIO

/// One client's connection: its socket, its requests and responses, and its deadline.
final class Connection {
    let id: ConnectionID
    let socket: StreamSocket
    var registration: Registration?
    /// What the loop reports of the socket.
    var interest = Interest.read
    /// Unchecked, since a value can't call back into the code that is changing it: Swift then needs
    /// no exclusivity check for each call.
    @exclusivity(unchecked) var pipeline: Pipeline
    var wait = Pipeline.Wait.forRequest
    /// Nil while it waits for the service.
    var deadline: MonotonicTime?

    /// The request whose response goes on as things happen, and until when it does.
    var live: (place: ResponsePlace, until: MonotonicTime)?

    /// The head whose body is being read.
    var pendingHead: RequestHead?
    /// The response to that head, if the service has rejected it.
    var rejection: HTTPResponse?
    /// Its parts of the server's `inputBytes` and `outputBytes`.
    var inputBytes = 0
    var outputBytes = 0
    /// Whether the next `flush` of the server looks at it.
    var isDirty = false
    /// Whether received requests wait for the next turn.
    var isPostponed = false

    init(id: ConnectionID, socket: consuming StreamSocket, limits: HTTPServerLimits) {
        self.id = id
        self.socket = socket
        pipeline = Pipeline(limits: limits)
    }
}
