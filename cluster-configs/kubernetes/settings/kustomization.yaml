# Your choices for production, which blue-green and two-groups share.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
  - {name: holdfast, newName: &image registry.example/holdfast, newTag: &version "1"}
  # For the payment programs of blue-green.
  - {name: holdfast-blue, newName: *image, newTag: *version}
  - {name: holdfast-green, newName: *image, newTag: *version}
components:
  - ../backup
  # - ../offsite
  # - ../mail
  # - ../webhooks
  # Removes the payment programs, if your shop takes the money itself.
  # - ../own
patches:
  # The number of edges.
  - target: {kind: HorizontalPodAutoscaler}
    patch: |-
      - {op: add, path: /spec/minReplicas, value: 2}
      - {op: add, path: /spec/maxReplicas, value: 24}
  # The processors reserved for each edge. It can use two.
  - target: {kind: Deployment, labelSelector: app.kubernetes.io/component=edge}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 200m}
resources:
  - ../base/priorities
