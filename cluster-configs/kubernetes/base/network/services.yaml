# Where nodes find one another: holdfast-1.holdfast-nodes is the pod's own address, looked up again
# whenever nobody answers. They must find one another before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: node
  ports:
    - name: http
      port: 8101
      targetPort: http
    - name: raft
      port: 9101
      targetPort: raft
---
# A Service for each node, whose address stays when the pod restarts. Callers try the next node by
# themselves, so probes have no say here.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-1
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: holdfast-1
  ports:
    - name: http
      port: 8101
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast-2
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: holdfast-2
  ports:
    - name: http
      port: 8101
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast-3
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: holdfast-3
  ports:
    - name: http
      port: 8101
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast-payments
spec:
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: payments
  ports:
    - name: payments
      port: 10100
      targetPort: payments
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast-edge
spec:
  type: LoadBalancer
  # Edges see their callers' own addresses, by which they limit them.
  externalTrafficPolicy: Local
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: edge
  ports:
    - name: https
      port: 443
      targetPort: https
    - name: http
      port: 80
      targetPort: http
