# A program that follows the nodes. The backup, mail and webhooks each add a name and a command.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast
  labels: &labels
    app.kubernetes.io/name: holdfast
    holdfast-client: "true"
spec:
  # Its files are for one program at a time.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      priorityClassName: holdfast-programs
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # Only this container sees the cluster's secret.
        - name: key
          image: holdfast
          command: [sh, -c, sh /etc/holdfast/template/program-key.sh $(PROGRAM) >/tmp/key]
          env:
            - name: PROGRAM
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['app.kubernetes.io/component']
            - name: CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: holdfast-nodes, key: cluster-secret}
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: template, mountPath: /etc/holdfast/template}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: program
          image: holdfast
          args:
            - --key-file=/tmp/key
            - --cursor-file=/var/lib/holdfast/cursor
            - --url=http://holdfast-1:8101
            - --url=http://holdfast-2:8101
            - --url=http://holdfast-3:8101
          securityContext: *locked
          resources:
            requests: {cpu: 50m, memory: 128Mi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: template, configMap: {name: holdfast-node}}
        - {name: data, persistentVolumeClaim: {claimName: holdfast}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: holdfast
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
