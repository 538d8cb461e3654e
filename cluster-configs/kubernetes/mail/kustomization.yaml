apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - program
patches:
  - target: {kind: StatefulSet}
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: HAS_MAIL, value: "true"}
