# Without these, a pending edge would take the place of a pod that restarts.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: holdfast-nodes
value: 2000
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: holdfast-programs
value: 1000
