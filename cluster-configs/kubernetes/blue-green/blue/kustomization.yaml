apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/edge
  - ../../base/payments
nameSuffix: -blue
labels:
  - pairs:
      holdfast-colour: blue
    includeSelectors: true
images:
  - name: holdfast
    newName: holdfast-blue
