import API
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import SystemIO

/// Streams a public list, such as the entries of a waiting room's lottery. Such a list may have
/// millions of lines, so it is sent page by page, as fast as the client reads it.
extension RequestHandler {
    private static let listReadersMax = 64
    /// The time between two pages, across all clients. With five clients, each gets a page every 50
    /// ms. A page takes half a millisecond on this thread.
    private static let pageInterval = Milliseconds(10)
    /// The next page is fetched only while at most this many bytes wait for the client.
    private static let bytesAheadMax = 128 * 1_024
    /// How long a client may take to read that many bytes.
    private static let readerTimeout = Milliseconds.seconds(5)

    /// Sends the answer if it is a page of a list. Any other answer to a request whose list has
    /// begun is an error, and aborts the response.
    /// - Returns: `.unhandled` if the request isn't for such a list.
    func continueList(_ request: PendingRequest, after answer: Answer) -> Handling {
        if case .feature(.listPage(let page)) = answer {
            send(page, for: request)
            return .handled
        }
        guard request.isStreaming else { return .unhandled }
        if case .client(let slot) = request.origin { endList(at: slot, isComplete: false) }
        return .handled
    }

    /// Sends a page, and asks for the next.
    private func send(_ page: ListPage, for request: PendingRequest) {
        guard case .client(let slot) = request.origin, let server,
            request.isStreaming || listReaderCount < Self.listReadersMax
        else { return respond(to: request, with: .unavailable(.overloaded)) }
        var request = request
        if !request.isStreaming {
            let response = request.incoming.listResponse
            observe(response, to: request.incoming, request.origin, since: request.startedAt)
            guard server.begin(at: slot, with: response) else { return }
            listReaderCount += 1
            request.isStreaming = true
        }
        if !page.lines.isEmpty {
            _ = server.append(LivePiece(page.lines), at: slot, bytesMax: .max)
        }
        guard let rest = page.next else { return endList(at: slot, isComplete: true) }
        ask(rest, for: request, at: slot, until: loop.now + Self.readerTimeout)
    }

    /// Asks for the next page once there is room for it.
    private func ask(
        _ rest: ReadOperation, for request: PendingRequest, at slot: ResponseSlot,
        until deadline: MonotonicTime
    ) {
        let interval = Milliseconds(Self.pageInterval.rawValue * Int64(listReaderCount))
        loop.schedule(after: interval) { [weak self] in
            guard let self else { return }
            guard case .serving = state, loop.now < deadline,
                let waiting = server?.bytesWaiting(at: slot)
            else { return endList(at: slot, isComplete: false) }
            guard waiting <= Self.bytesAheadMax else {
                return ask(rest, for: request, at: slot, until: deadline)
            }
            ask(.read(rest, request.incoming.consistency), for: request)
        }
    }

    private func endList(at slot: ResponseSlot, isComplete: Bool) {
        listReaderCount -= 1
        if isComplete { server?.end(at: slot) } else { server?.abandon(at: slot) }
    }
}
