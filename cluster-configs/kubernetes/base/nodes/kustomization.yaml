apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - nodes.yaml
configMapGenerator:
  - name: holdfast-node
    files:
      - node.json
      - prepare-node.sh
      - program-key.sh
      - receive-data.sh
