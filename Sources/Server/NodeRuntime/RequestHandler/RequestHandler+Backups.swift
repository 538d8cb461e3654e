import API
import HTTPConnections
import HTTPProtocol
import NodeCore
import Primitives
import SystemIO

/// A backup is created and read on other threads, and reaches its client through a pipe.
extension RequestHandler {
    func backUp(_ query: LogQuery?, _ incoming: Incoming, _ origin: Origin) {
        let request = PendingRequest(
            incoming: incoming, origin: origin, body: [], startedAt: loop.now)
        // Peers forward only what needs a leader, so this request isn't valid from them.
        if case .client = origin {
            if query == nil, incoming.head.method == .head, let pipe = backups.pipe() {
                return begin(nil, pipe, request)
            }
            incoming.enter(.core, at: loop.now)
            let id = pending.insert(request)
            if let order = backups.order(id, query) { return node.backUp(order) }
            _ = pending.remove(id)
        }
        refuse(request, .unavailable)
    }

    func refuse(_ request: PendingRequest, _ refusal: BackupRefusal) {
        finish(
            request.incoming.problemResponse(refusal), request.incoming, request.origin,
            since: request.startedAt)
    }

    func take(_ news: BackupUpdate) {
        guard let request = pending.remove(news.order.id) else { return news.order.pipe.abandon() }
        switch news.beginning {
        case .archive(let view): begin(view, news.order.pipe, request)
        case .log(let page):
            finish(
                request.incoming.log(page, at: loop.instant.wall), request.incoming, request.origin,
                since: request.startedAt)
        case .refused(let refusal): refuse(request, refusal)
        }
    }

    private func begin(_ view: BackupView?, _ pipe: BytePipe, _ request: PendingRequest) {
        guard case .client(let place) = request.origin, let server else { return pipe.abandon() }
        let response = request.incoming.backup(view, of: decoder.configuration.clusterID)
        observe(response, to: request.incoming, request.origin, since: request.startedAt)
        server.respond(at: place, with: response, StreamedBody(from: pipe, bytes: view?.bytes))
    }
}
