import Inventory
import Primitives

extension CommandSamples {
    static let certificates: [[Sample]] = [
        CommandForms(
            "15d7e71", "issueCertificate", IssueCertificate(event: id(1), bits: 2, secret: 3),
            { .feature(.certificate($0)) }
        ).with()
    ]
}
