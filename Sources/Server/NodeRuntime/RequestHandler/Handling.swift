/// What one of the handler's steps has done with a request.
enum Handling {
    /// The step has answered the request, or has arranged for it to continue later.
    case handled
    /// The step has left the request to its caller.
    case unhandled
}
