# As production, with two sets of edges and payment programs. See Kubernetes.md in the manual.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../base/nodes
  - ../base/network
  - blue
  - green
components:
  - ../settings
patches:
  - target:
      kind: Service
      name: holdfast-(edge|payments)
    patch: |-
      - op: add
        path: /spec/selector/holdfast-colour
        value: blue
