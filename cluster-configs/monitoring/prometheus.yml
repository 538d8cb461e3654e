# An example for Prometheus: three nodes, each scraped every 10 s. A node that has found an oversell
# shows it for 15 s, then ends.
global:
  scrape_interval: 10s
  evaluation_interval: 10s
  external_labels:
    # The runbook's folder: each alert's `runbook_url` begins with it.
    runbook: https://git.example.net/holdfast/blob/main/Sources/Documentation/Operations/Runbook

rule_files:
  - holdfast-alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: [alertmanager.example.net:9093]

scrape_configs:
  # One job is one cluster, and its name begins with `holdfast`: by that the alerts find it. So give
  # the program `holdfast-payments`, which is no node, a job of another name.
  - job_name: holdfast
    authorization:
      # The text of a key whose role is `monitoring`. It opens metrics and status, nothing else.
      credentials_file: /etc/prometheus/holdfast-key
    static_configs:
      - targets:
          - holdfast-1.example.net:8101
          - holdfast-2.example.net:8101
          - holdfast-3.example.net:8101
      # With several groups, list each one's nodes with its number, also those of group 0:
      #   labels: {group: "0"}
      # - targets: [holdfast-4.example.net:8101, holdfast-5.example.net:8101, …]
      #   labels: {group: "1"}

  # Prometheus's blackbox exporter calls each edge. The alerts find this job by its name.
  - job_name: edges-holdfast
    metrics_path: /probe
    params:
      module: [http_2xx]
      # The domain that the certificate must have.
      hostname: [tickets.example.net]
    static_configs:
      # Each machine's own address, because the domain would lead to any edge that works.
      - targets:
          - https://holdfast-1.example.net/groups
          - https://holdfast-2.example.net/groups
          - https://holdfast-3.example.net/groups
    relabel_configs:
      - {source_labels: [__address__], target_label: __param_target}
      - {source_labels: [__address__], target_label: instance}
      - {target_label: __address__, replacement: '127.0.0.1:9115'}
