apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/follower
nameSuffix: -backup
labels:
  - {pairs: {app.kubernetes.io/component: backup}, includeSelectors: true}
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: holdfast}
      spec:
        template:
          spec:
            containers:
              - name: program
                command: [holdfast, backup]
                args:
                  - http://holdfast-1:8101,http://holdfast-2:8101,http://holdfast-3:8101
                  - --key-file=/tmp/key
                  # A restored cluster has a new id, and so it begins a new folder.
                  - --follow=/var/lib/holdfast/$(CLUSTER_ID)
                envFrom:
                  - configMapRef: {name: holdfast-cluster}
  - target: {kind: PersistentVolumeClaim}
    patch: |-
      - {op: add, path: /spec/resources/requests/storage, value: 200Gi}
