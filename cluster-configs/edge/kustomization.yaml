# For ../kubernetes: what nginx includes there, too.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: holdfast-edge-includes
    files:
      - holdfast-compressor.conf
      - holdfast-http.conf
      - holdfast-pages.conf
      - holdfast-server.conf
