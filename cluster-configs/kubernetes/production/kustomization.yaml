# Three nodes on machines of their own, TLS, and cards by Stripe unless the settings have `own`. See
# Kubernetes.md in the manual.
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
