apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - program
  - restore.yaml
configMapGenerator:
  - name: holdfast-restore-job
    files:
      - restore-job.sh
patches:
  - target: {kind: StatefulSet}
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: HAS_BACKUP, value: "true"}
