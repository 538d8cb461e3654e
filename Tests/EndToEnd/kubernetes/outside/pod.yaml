# The world outside Holdfast: buyers, Stripe, a mail provider, and a shop that receives webhooks.
apiVersion: v1
kind: Pod
metadata: {name: outside, labels: {app: outside}}
spec:
  terminationGracePeriodSeconds: 1
  priorityClassName: system-cluster-critical
  # Payment programs may call only port 443.
  securityContext:
    sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}]
  containers:
    - name: outside
      image: holdfast-outside:1
      workingDir: /files
      command:
        - sh
        - -c
        - |
          python3 -u -W ignore -m smtpd -n -c DebuggingServer 0.0.0.0:25 &
          python3 -u receiver.py 2>/dev/null | grep --line-buffered -e ada@ -e cluster.restored &
          holdfast-stand-in stripe --listen 0.0.0.0:443 --dir /tmp/stripe --calls-per-second 10000 \
              --key-file stripe-key --webhook-secret-file stripe-webhook-secret 2>/tmp/stripe.log
      resources: {requests: {cpu: 200m}}
      volumeMounts: [{name: files, mountPath: /files}, {name: tmp, mountPath: /tmp}]
  volumes:
    - {name: files, configMap: {name: files}}
    - {name: tmp, emptyDir: {medium: Memory}}
---
apiVersion: v1
kind: Service
metadata: {name: outside}
spec: {clusterIP: None, selector: {app: outside}}
