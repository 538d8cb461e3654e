apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../edge
  - edge.yaml
configMapGenerator:
  - name: holdfast-edge
    files:
      - holdfast-streams.conf
      - nginx.conf
      - servers.conf
      - start-edge.sh
