apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/follower
nameSuffix: -mail
labels:
  - {pairs: {app.kubernetes.io/component: mail}, includeSelectors: true}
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
                  - mail
                  - --sendmail=/usr/bin/msmtp
                  - --from=$(FROM)
                  - --shop-url=$(SHOP_URL)
                  - --per-minute=$(PER_MINUTE)
                env:
                  - name: FROM
                    valueFrom: {secretKeyRef: {name: holdfast-mail, key: from}}
                  - name: SHOP_URL
                    valueFrom: {secretKeyRef: {name: holdfast-mail, key: shop-url}}
                  - name: PER_MINUTE
                    valueFrom: {secretKeyRef: {name: holdfast-mail, key: per-minute}}
                volumeMounts:
                  - {name: account, mountPath: /etc/msmtprc, subPath: msmtprc}
            volumes:
              - {name: account, secret: {secretName: holdfast-mail}}
