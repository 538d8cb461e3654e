import NodeDirectory

/// The output of `holdfast new-cluster --kubernetes`: a ConfigMap and a Secret for the Kustomize
/// overlays in `cluster-configs/kubernetes`.
extension NewCluster {
    /// The ConfigMap's key for `--payments`. Without it, the overlay decides who takes the money.
    static let providerKey = "PAYMENT_PROVIDER"

    static let overlayWarning =
        "without --payments, the overlay decides who takes the money. Production uses Stripe. In "
        + "the trial, \(PaymentProviderKind.simulationWarning)"

    var kubernetesFiles: [File] {
        var shared = """
              ADMIN_KEY_SHA256: "\(Self.digest(keys.admin))"
              SHOP_KEY_SHA256: "\(Self.digest(keys.shop))"
              SELLER_KEY_SHA256: "\(Self.digest(keys.seller))"
            """
        if !leavesPaymentsToOverlay {
            shared += "\n  \(Self.providerKey): \"\(payments.rawValue)\""
        }
        let text = """
            # For cluster-configs/kubernetes. Written by `holdfast new-cluster`.
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: holdfast-cluster
            data:
              CLUSTER_ID: "\(id)"
            \(templateGroup?.sharedSettings ?? shared)
            ---
            apiVersion: v1
            kind: Secret
            metadata:
              name: holdfast-nodes
            stringData:
              cluster-secret: "\(clusterSecret)"
              webhook-secret: "\(webhookSecret)"

            """
        return [File(path: "kubernetes.yaml", text: text)]
    }

    func kubernetesSteps(in directory: String) -> String {
        let steps = "Next:\n  kubectl apply -f \(directory)/kubernetes.yaml\n"
        guard payments == .own else { return steps }
        return steps + """
            Then uncomment ../own in cluster-configs/kubernetes/settings/kustomization.yaml, or in
            trial/kustomization.yaml, so that no payment program runs.

            """
    }
}
