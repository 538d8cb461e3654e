import Primitives

/// The part of a plan that gives each edge its sites and its certificate.
extension InstallPlan {
    /// Lists the digests of the site's certificates, oldest first. By this file, a later run
    /// recognises a machine that has missed a renewal.
    private static let certificateList = "certificates"

    private var listedDigests: [String] {
        folder[Self.certificateList]?.asText.split(separator: "\n").map(String.init) ?? []
    }

    mutating func noteCertificate() {
        guard let new = request.certificate?.digest, request.newNode == nil else { return }
        let found = Set(view.machines.values.compactMap(\.certificate?.digest))
        let former = found.subtracting(listedDigests).sorted() + listedDigests
        let lines = (former.filter { $0 != new } + [new]).map { "\($0)\n" }
        folder[Self.certificateList] = Array(lines.joined().utf8)
    }

    /// An edge that has no certificate, or a former one, gets the newest of another machine. A
    /// certificate that isn't listed stays, because somebody has installed it on that machine.
    private func certificate(insteadOf own: Certificate?) -> Certificate? {
        let listed = listedDigests
        let all = view.included.compactMap(\.machine.certificate)
        let newest = listed.reversed().lazy.compactMap { digest in all.first { $0.digest == digest }
        }
        guard let own else { return newest.first ?? all.first }
        return listed.contains(own.digest) && newest.first?.chain != own.chain ? newest.first : nil
    }

    mutating func planEdges(_ changes: [Change]) {
        guard let domain = folder.domain else { return }
        for change in changes {
            let (member, machine) = (change.member, change.machine)
            let new = request.certificate ?? certificate(insteadOf: machine.certificate)
            if machine.edge == .missing {
                warnings.append("\(member.host) has no edge, because nginx isn't installed")
            } else if new == nil, machine.certificate == nil {
                warnings.append("\(member.host) has no edge, because there is no certificate")
            } else if new != nil || machine.edge == .outdated
                || change.writes(in: Machine.nginxSites)
            {
                let sites = change.files.below(Machine.nginxSites)
                checks.append(.edge(member, sites: sites, new, domain: domain))
                steps.append(.setUpEdge(member, new))
            }
        }
    }
}

extension Certificate {
    fileprivate var digest: String { Hex.encode(SHA256.digest(chain).bytes) }
}
