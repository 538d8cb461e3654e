import NodeDirectory
import HTTPConnections
import NodeCore
import Primitives
import SystemIO

/// A thread for clients, with its own event loop, server and request handler. It shares its port
/// with the other loops, and reaches the node through mailboxes. One thread creates it, and another
/// runs it. The first loop also makes the calls to the payment program.
final class HTTPLoop {
    private let loop: EventLoop
    private let inbox: Mailbox<HandlerMessage>
    private let node: NodeLink
    private let handler: RequestHandler
    private var messages: [HandlerMessage] = []
    private var payments: (inbox: Mailbox<PaymentTask>, client: PaymentClient)?
    private var paymentTasks: [PaymentTask] = []

    /// The longest wait for events. Timers and mailboxes usually end it earlier.
    private static let waitMax = Milliseconds.seconds(1)

    /// Creates all of a node's loops. They share the listener's port and one connection limit.
    static func all(
        of configuration: NodeConfiguration, _ mailboxes: NodeMailboxes,
        listener: consuming ListeningSocket, shared: SharedResources
    ) throws(SystemError) -> [HandOver<HTTPLoop>] {
        var loops: [HandOver<HTTPLoop>] = []
        func add(_ listener: consuming ListeningSocket) throws(SystemError) {
            loops.append(
                HandOver(
                    try HTTPLoop(
                        loops.count + 1, configuration, mailboxes, listener: listener,
                        shared: shared)))
        }
        for _ in 1..<mailboxes.loops.count { try add(try listener.sibling()) }
        try add(listener)
        return loops
    }

    /// - Parameter number: starts at 1, because the node's own request handler is 0.
    private init(
        _ number: Int, _ configuration: NodeConfiguration, _ mailboxes: NodeMailboxes,
        listener: consuming ListeningSocket, shared: SharedResources
    ) throws(SystemError) {
        let mailbox = mailboxes.loops[number - 1]
        loop = try EventLoop(wakeup: mailbox.wakeup)
        inbox = mailbox.inbox
        node = NodeLink(mailboxes)
        handler = RequestHandler(
            number: number, loop: loop, configuration: configuration, shared: shared, node: node)
        if number == 1, let inbox = mailboxes.payments {
            payments = PaymentClient(configuration.payments, on: loop, shared.connections)
                .map { (inbox, $0) }
        }
        handler.serve(node)
        handler.serve(
            try HTTPServer(
                loop: loop, listener: listener, limits: configuration.server,
                allowance: shared.connections, service: handler))
    }

    /// Starts the thread. When its mailbox is closed, it sends what is left, and then ends.
    static func start(_ number: Int, _ loop: HandOver<HTTPLoop>) throws(SystemError) -> Thread {
        try Thread.start(name: "holdfast-http\(number)") {
            guard let loop = loop.take() else { return }
            // Take the waiting messages before serving any request. `Node.attach` has sent the API
            // keys, which say who may sell.
            var inbox = loop.takeMessages()
            while inbox == .open { inbox = loop.iterate() }
        }
    }

    private func iterate() -> Mailbox<HandlerMessage>.State {
        loop.iterate(waitingAtMost: node.isEmpty ? Self.waitMax : .zero)
        // Post the requests first, so that the node works while this thread writes its answers.
        node.post(for: handler)
        payments?.inbox.drain(into: &paymentTasks)
        for task in paymentTasks { payments?.client.take(task, report: node.report) }
        return takeMessages()
    }

    private func takeMessages() -> Mailbox<HandlerMessage>.State {
        let inboxState = inbox.drain(into: &messages)
        for message in messages { handler.take(message) }
        node.post(for: handler)
        handler.flush()
        return inboxState
    }
}
