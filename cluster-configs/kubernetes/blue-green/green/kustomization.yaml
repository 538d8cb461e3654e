apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/edge
  - ../../base/payments
nameSuffix: -green
labels:
  - pairs:
      holdfast-colour: green
    includeSelectors: true
images:
  - name: holdfast
    newName: holdfast-green
