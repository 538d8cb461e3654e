import API
package import NodeDirectory

/// The API's description and the web pages. They are slow to build, and never change.
package struct FixedDocuments: Sendable {
    let description: APIDescription
    let pages: WebPages

    package init(_ configuration: NodeConfiguration) {
        description = APIDescription(configuration.api)
        pages = WebPages(PageFiles.all, configuration.api, configuration.paymentForm)
    }
}
