apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast-edge
  labels: &labels
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: edge
spec:
  # How many there are is the autoscaler's business.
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
      # 25 s until it is told to end, and 15 s for what is under way.
      terminationGracePeriodSeconds: 45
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
        - name: nginx
          image: nginx:1.30
          imagePullPolicy: IfNotPresent
          command: [sh, /etc/nginx/start-edge.sh]
          ports:
            - name: https
              containerPort: 8443
            - name: http
              containerPort: 8080
            - name: health
              containerPort: 8081
          readinessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Load balancers turn away, connections grow old, and what is left is answered.
              exec:
                command:
                  - sh
                  - -c
                  - |
                    sleep 25
                    kill -QUIT "$(cat /var/cache/nginx/nginx.pid)"
                    while [ -e /var/cache/nginx/nginx.pid ]; do sleep 0.1; done
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              memory: 256Mi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: config
              mountPath: /etc/nginx
              readOnly: true
            - name: tls
              mountPath: /etc/holdfast/tls
              readOnly: true
            - name: cache
              mountPath: /var/cache/nginx
      volumes:
        - name: config
          projected:
            sources:
              - configMap:
                  name: holdfast-edge
              - configMap:
                  name: holdfast-edge-includes
        - name: tls
          secret:
            secretName: holdfast-tls
            defaultMode: 0400
        - name: cache
          emptyDir:
            sizeLimit: 2Gi
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: holdfast-edge
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: holdfast-edge
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 60
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast-edge
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: edge
