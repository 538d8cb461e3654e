apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast-payments
  labels: &labels
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: payments
spec:
  replicas: 2
  selector:
    matchLabels: *labels
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels: *labels
    spec:
      priorityClassName: holdfast-programs
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *labels
      containers:
        - name: payments
          image: holdfast
          imagePullPolicy: IfNotPresent
          command: [holdfast-payments]
          args:
            - stripe
            - --listen=0.0.0.0:10100
            - --node=http://holdfast-1:8101
            - --node=http://holdfast-2:8101
            - --node=http://holdfast-3:8101
            - --node-secret-file=/etc/holdfast/secrets/webhook-secret
            - --key-file=/etc/holdfast/provider/key
            - --webhook-secret-file=/etc/holdfast/provider/webhook-secret
            - --return-url=$(RETURN_URL)
            # This pod's part of the 25 that Stripe allows.
            - --calls-per-second=12
          env:
            - name: RETURN_URL
              valueFrom:
                secretKeyRef:
                  name: holdfast-provider
                  key: return-url
          ports:
            - name: payments
              containerPort: 10100
          readinessProbe:
            httpGet:
              path: /healthz
              port: payments
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /healthz
              port: payments
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Until nobody is sent here any more.
              exec:
                command: [sleep, "5"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 512Mi
          volumeMounts:
            - name: secrets
              mountPath: /etc/holdfast/secrets
              readOnly: true
            - name: provider
              mountPath: /etc/holdfast/provider
              readOnly: true
      volumes:
        - name: secrets
          secret:
            secretName: holdfast-nodes
            defaultMode: 0400
            # The nodes' own secret is not for this program.
            items:
              - key: webhook-secret
                path: webhook-secret
        - name: provider
          secret:
            secretName: holdfast-provider
            defaultMode: 0400
            items:
              - key: key
                path: key
              - key: webhook-secret
                path: webhook-secret
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast-payments
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: payments
