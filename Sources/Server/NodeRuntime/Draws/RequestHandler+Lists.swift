import API
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import SystemIO

/// A public list, such as a draw's entries, may have millions of lines. So it is sent page by page,
/// as fast as the client reads it.
extension RequestHandler {
    private static let listReadersMax = 64
    /// The time between two pages, across all readers. Each page takes half a millisecond on this
    /// thread.
    private static let pageInterval = Milliseconds(10)
    private static let bytesAheadMax = 128 * 1_024
    /// How long a reader may take to read that many bytes.
    private static let readerTimeout = Milliseconds.seconds(5)

    /// - Returns: false if the request isn't for such a list.
    func continuesList(_ request: PendingRequest, after answer: Answer) -> Bool {
        if case .feature(.listPage(let page)) = answer {
            send(page, for: request)
            return true
        }
        guard request.isStreaming else { return false }
        if case .client(let place) = request.origin { endList(at: place, areWhole: false) }
        return true
    }

    /// Sends a page, and asks for the next.
    private func send(_ page: ListPage, for request: PendingRequest) {
        guard case .client(let place) = request.origin, let server,
            request.isStreaming || listReaderCount < Self.listReadersMax
        else { return respond(to: request, with: .unavailable(.overloaded)) }
        var request = request
        if !request.isStreaming {
            let response = request.incoming.listResponse
            observe(response, to: request.incoming, request.origin, since: request.startedAt)
            guard server.begin(at: place, with: response) else { return }
            listReaderCount += 1
            request.isStreaming = true
        }
        if !page.lines.isEmpty {
            _ = server.append(LivePiece(page.lines), at: place, bytesMax: .max)
        }
        guard let rest = page.next else { return endList(at: place, areWhole: true) }
        ask(rest, for: request, at: place, until: loop.now + Self.readerTimeout)
    }

    /// Asks for the next page once there is room for it.
    private func ask(
        _ rest: ReadOperation, for request: PendingRequest, at place: ResponsePlace,
        until deadline: MonotonicTime
    ) {
        let interval = Milliseconds(Self.pageInterval.rawValue * Int64(listReaderCount))
        loop.schedule(after: interval) { [weak self] in
            guard let self else { return }
            guard case .serving = state, loop.now < deadline,
                let waiting = server?.bytesWaiting(at: place)
            else { return endList(at: place, areWhole: false) }
            guard waiting <= Self.bytesAheadMax else {
                return ask(rest, for: request, at: place, until: deadline)
            }
            ask(.read(rest, request.incoming.consistency), for: request)
        }
    }

    private func endList(at place: ResponsePlace, areWhole: Bool) {
        listReaderCount -= 1
        if areWhole { server?.end(at: place) } else { server?.abandon(at: place) }
    }
}
