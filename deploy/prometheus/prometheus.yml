# Example: scrapes a secure cluster. Each cluster needs a job of its own whose name begins with "capstan".
# docs/operate/monitoring.md says how to create the user and its certificate.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: capstan
    scheme: https
    tls_config:
      ca_file: certs/ca.crt
      cert_file: certs/client.prometheus.crt
      key_file: certs/client.prometheus.key
    static_configs:
      - targets: [10.0.0.1:7080, 10.0.0.2:7080, 10.0.0.3:7080]
