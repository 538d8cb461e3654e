import API
import HTTPConnections
import HTTPProtocol
import NodeCore
import Primitives
import SystemIO

/// Serves backups and pages of the Raft log. A backup is created and read on other threads, and
/// reaches its client through a pipe.
extension RequestHandler {
    func backUp(_ query: LogQuery?, _ incoming: Incoming, _ origin: Origin) {
        let request = PendingRequest(
            incoming: incoming, origin: origin, body: [], startedAt: loop.now)
        // A backup never comes from a peer, because any node can make one, so it isn't forwarded.
        // Every path that doesn't return from this block ends in the refusal below.
        if case .client = origin {
            // Answer a HEAD request for a backup without creating one. `query` is set only for
            // pages of the log.
            if query == nil, incoming.head.method == .head, let pipe = backups.pipe() {
                return begin(nil, pipe, request)
            }
            incoming.enter(.core, at: loop.now)
            let id = pending.insert(request)
            if let backup = backups.makeRequest(id, query) { return node.backUp(backup) }
            _ = pending.remove(id)
        }
        refuse(request, .unavailable)
    }

    func refuse(_ request: PendingRequest, _ refusal: BackupRefusal) {
        finish(
            request.incoming.problemResponse(refusal), request.incoming, request.origin,
            since: request.startedAt)
    }

    func take(_ update: BackupUpdate) {
        guard let request = pending.remove(update.backup.id),
            refuseRevokedKey(request.incoming, from: request.origin, since: request.startedAt)
                == .unhandled
        else { return update.backup.pipe.abandon() }
        switch update.beginning {
        case .archive(let view): begin(view, update.backup.pipe, request)
        case .log(let page):
            finish(
                request.incoming.log(page, at: loop.instant.wall), request.incoming, request.origin,
                since: request.startedAt)
        case .refused(let refusal): refuse(request, refusal)
        }
    }

    private func begin(_ view: BackupView?, _ pipe: BytePipe, _ request: PendingRequest) {
        guard case .client(let slot) = request.origin, let server else { return pipe.abandon() }
        let response = request.incoming.backup(view, of: decoder.configuration.clusterID)
        observe(response, to: request.incoming, request.origin, since: request.startedAt)
        server.respond(at: slot, with: response, StreamedBody(from: pipe, bytes: view?.bytes))
    }
}
