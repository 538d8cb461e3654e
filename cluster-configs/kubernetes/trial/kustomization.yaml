# Three small nodes on as few machines as there are, the simulated provider, one edge without TLS.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../base/nodes
  - ../base/edge
  - ../base/network
  - provider.yaml
# Removes the simulated provider, if your shop takes the money itself.
# components: [../own]
images:
  - name: holdfast
    newTag: trial
configMapGenerator:
  - name: holdfast-edge
    behavior: merge
    files:
      - servers.conf
patches:
  - path: nodes.yaml
  - path: edge.yaml
  - path: service.yaml
  - target:
      kind: HorizontalPodAutoscaler
    patch: |-
      - op: add
        path: /spec/maxReplicas
        value: 2
