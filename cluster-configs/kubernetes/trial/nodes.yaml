apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
spec:
  template:
    spec:
      affinity: null
      priorityClassName: null
      initContainers:
        - name: prepare
          env:
            - name: PAYMENTS
              value: simulated
          resources: &small
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
      containers:
        - name: node
          resources: *small
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
