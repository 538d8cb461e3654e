apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels: &labels
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: node
spec:
  serviceName: holdfast-nodes
  replicas: 3
  # Pods are called as their nodes are: holdfast-1 is node 1.
  ordinals:
    start: 1
  # All start at once, because the first leader needs the vote of every first member.
  podManagementPolicy: Parallel
  # With `Parallel`, a rolling update also restarts a node while another one is down, and then
  # nobody can sell. So `../../update` restarts them.
  updateStrategy:
    type: OnDelete
  minReadySeconds: 5
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      # SIGTERM hands leadership over; the node serves on for 7 s and ends within 3 more.
      terminationGracePeriodSeconds: 30
      priorityClassName: holdfast-nodes
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          # Two nodes on one machine could be lost together, and with them the majority.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: *labels
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *labels
      initContainers:
        - name: prepare
          image: holdfast
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - /etc/holdfast/template/prepare-node.sh
            - /etc/holdfast/template/node.json
            - /run/holdfast/node.json
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Of the cluster's first day. It stays as it is when members are added.
            - name: FIRST_MEMBERS
              value: "3"
            # The provider of the payment program that these manifests run.
            - name: PAYMENTS
              value: stripe
            # In bytes.
            - name: MEMORY
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
            - name: CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: holdfast-nodes, key: cluster-secret}
          envFrom:
            - configMapRef:
                name: holdfast-cluster
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources: &resources
            requests:
              # What a machine with two processors has left. A node takes more if there is more.
              cpu: "1"
              memory: 4Gi
            limits:
              memory: 8Gi
          volumeMounts: &mounts
            - name: template
              mountPath: /etc/holdfast/template
              readOnly: true
            - name: secrets
              mountPath: /etc/holdfast/secrets
              readOnly: true
            - name: config
              mountPath: /run/holdfast
            - name: data
              mountPath: /var/lib/holdfast
      containers:
        - name: node
          image: holdfast
          imagePullPolicy: IfNotPresent
          command: [holdfast, serve, --config, /run/holdfast/node.json]
          ports:
            - name: http
              containerPort: 8101
            - name: raft
              containerPort: 9101
          # A start reads all that the node has, and waits while the disk is full.
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 1
            failureThreshold: 600
          # Ready is who knows a leader and is not behind.
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Alive is who answers at all: without a majority a restart helps nobody.
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext: *locked
          resources: *resources
          volumeMounts: *mounts
      volumes:
        - name: template
          configMap:
            name: holdfast-node
        - name: secrets
          secret:
            secretName: holdfast-nodes
            defaultMode: 0400
        - name: config
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: node
