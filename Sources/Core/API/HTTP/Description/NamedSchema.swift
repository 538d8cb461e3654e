import HTTPProtocol

/// A document of the contract. The description and clients generated from it use its name.
/// It is immutable, but Swift checks `Sendable` only for classes without subclasses.
class NamedSchema: @unchecked Sendable {
    let name: String
    /// An answer's schema. Nil for request bodies, because they depend on the configuration.
    let answer: Schema?
    private let request: @Sendable (APIConfiguration) -> Schema
    /// Complete bodies that can be sent. Empty for an answer.
    let examples: [(name: String, body: String)]

    init(
        _ name: String, examples: [(name: String, body: String)] = [],
        request: @escaping @Sendable (APIConfiguration) -> Schema
    ) {
        self.name = name
        self.examples = examples
        self.request = request
        answer = nil
    }

    init(_ name: String, _ fields: [Schema.Field]) {
        let schema = Schema.object(fields)
        self.name = name
        examples = []
        answer = schema
        request = { _ in schema }
    }

    /// The schema of a field that contains this document.
    final var reference: Schema { name.isEmpty ? answer ?? .any : .named(self) }

    /// The document's schema in a cluster with this configuration.
    func schema(_ configuration: APIConfiguration) -> Schema { request(configuration) }
}
