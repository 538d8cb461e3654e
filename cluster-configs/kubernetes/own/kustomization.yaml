# Your shop takes all money, so no payment program runs. See Kubernetes.md in the manual.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet}
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: NO_PAYMENT_PROGRAM, value: "true"}
  # The target decides what is deleted, whatever kind and name the patch has.
  - target: {name: holdfast-(payments|provider)}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: Any
      metadata: {name: any}
