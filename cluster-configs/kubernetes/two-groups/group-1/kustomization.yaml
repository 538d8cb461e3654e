# A second group: nodes and payment programs in a namespace of their own, where all names are the
# same as in group 0. See Kubernetes.md in the manual.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast-group-1
resources:
  - ../../base/nodes
  - ../../base/payments
  - ../../base/network
  - from-edge.yaml
components:
  - ../../settings
  - ../count
patches:
  - target:
      kind: StatefulSet
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: GROUP_NUMBER, value: "1"}
  # The edges run in the namespace of group 0.
  - patch: |-
      $patch: delete
      apiVersion: v1
      kind: Service
      metadata: {name: holdfast-edge}
  - patch: |-
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: holdfast-edge}
