# Adds a container to the backup's pod, because only one pod can mount the backup's volume.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Deployment, labelSelector: app.kubernetes.io/component=backup}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/-
        value:
          name: offsite
          image: holdfast
          command: [holdfast, offsite]
          args:
            - http://holdfast-1:8101,http://holdfast-2:8101,http://holdfast-3:8101
            - --key-file=/tmp/key
            - --follow=/var/lib/holdfast/$(CLUSTER_ID)
            - --state=/var/lib/holdfast/offsite
            # Each group has a namespace, so several groups can share a remote.
            - --to=offsite:$(NAMESPACE)
          env:
            - {name: RCLONE_CONFIG, value: /etc/holdfast/offsite/rclone.conf}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          envFrom:
            - configMapRef: {name: holdfast-cluster}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 50m, memory: 192Mi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: tmp, mountPath: /tmp}
            - {name: remote, mountPath: /etc/holdfast/offsite}
      # Optional, so that a missing Secret doesn't stop the backup itself.
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: remote, secret: {secretName: holdfast-offsite, optional: true}}
  - target: {kind: StatefulSet}
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: HAS_OFFSITE, value: "true"}
