import Inventory
import Primitives
import Testing

extension Attempt {
    static let certificates = [
        Attempt("") { show, sale in
            let command = IssueCertificate(event: show.event, bits: sale.bits(), secret: 7)
            return [.feature(.certificate(command))]
        }
    ]
}
