extension NewCluster {
    var kubernetesFiles: [File] {
        let digests = """
              ADMIN_KEY_SHA256: "\(Self.digest(keys.admin))"
              SHOP_KEY_SHA256: "\(Self.digest(keys.shop))"
            """
        let text = """
            # For cluster-configs/kubernetes. Written by `holdfast new-cluster`.
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: holdfast-cluster
            data:
              CLUSTER_ID: "\(id)"
            \(model?.sharedSettings ?? digests)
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
}
