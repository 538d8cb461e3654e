# Three nodes on machines of their own, cards by Stripe, TLS. See Kubernetes.md in the manual.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../base/nodes
  - ../base/edge
  - ../base/payments
  - ../base/network
components:
  - ../settings
