# Never runs by itself. `../restore` creates a Job from it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: holdfast-restore
spec:
  suspend: true
  schedule: "@yearly"
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels:
            app.kubernetes.io/name: holdfast
            app.kubernetes.io/component: restore
            holdfast-client: "true"
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 1
          priorityClassName: holdfast-programs
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: restore
              image: holdfast
              command: [sh, /etc/holdfast/job/restore-job.sh]
              # Ready when it has every node's data.
              readinessProbe:
                exec: {command: [test, -e, /var/lib/holdfast/ready]}
                periodSeconds: 1
              envFrom:
                - configMapRef: {name: holdfast-cluster}
                - configMapRef: {name: holdfast-restore}
              env:
                - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
                - name: CLUSTER_SECRET
                  valueFrom:
                    secretKeyRef: {name: holdfast-nodes, key: cluster-secret}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              resources:
                requests: {cpu: 50m, memory: 1Gi}
              volumeMounts:
                - {name: job, mountPath: /etc/holdfast/job}
                - {name: template, mountPath: /etc/holdfast/template}
                - {name: secrets, mountPath: /etc/holdfast/secrets}
                - {name: backup, mountPath: /backup, readOnly: true}
                - {name: work, mountPath: /var/lib/holdfast}
          volumes:
            - {name: job, configMap: {name: holdfast-restore-job}}
            - {name: template, configMap: {name: holdfast-node}}
            - {name: secrets, secret: {secretName: holdfast-nodes, defaultMode: 0400}}
            - {name: backup, persistentVolumeClaim: {claimName: holdfast-backup}}
            - {name: work, emptyDir: {}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast-restore
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: holdfast, app.kubernetes.io/component: restore}
      ports:
        - port: 9102
