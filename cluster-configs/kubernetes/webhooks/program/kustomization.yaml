apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/follower
nameSuffix: -webhooks
labels:
  - {pairs: {app.kubernetes.io/component: webhooks}, includeSelectors: true}
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: holdfast}
      spec:
        template:
          spec:
            containers:
              - name: program
                command:
                  - holdfast
                  - webhooks
                  - --to=$(URL)
                  - --secret-file=/etc/holdfast/receiver/secret
                  - --after-restore=continue
                  - --from=restore
                env:
                  - name: URL
                    valueFrom: {secretKeyRef: {name: holdfast-webhooks, key: url}}
                volumeMounts:
                  - {name: receiver, mountPath: /etc/holdfast/receiver}
            volumes:
              - {name: receiver, secret: {secretName: holdfast-webhooks, defaultMode: 0400}}
