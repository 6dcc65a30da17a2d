# Prometheus configuration for clusters managed by Matriarch. Every orchestrator keeps the file_sd target files up to date in
# matriarch.monitoring.targets-directory.
global:
  scrape_interval: 10s

rule_files: ["matriarch.rules.yml"]

scrape_configs:
  - job_name: pgsql
    # With patroni_ssl_enabled the agents serve HTTPS. Save the output of `matriarch ca export`, and add tls_config: { ca_file: ... }
    file_sd_configs:
      - files: ["/var/lib/matriarch/orchestrator/targets/pgsql/*.yml"]

  # The orchestrators. If they require a token, as the packaged configuration does, add authorization: { credentials_file: FILE }
  # with the output of: matriarch token create prometheus --expires 365d
  - job_name: matriarch
    # With matriarch.http.tls, add tls_config: { ca_file: ... }
    honor_labels: true # keep the cls label, which names the PostgreSQL cluster
    file_sd_configs:
      - files: ["/var/lib/matriarch/orchestrator/targets/matriarch/*.yml"]
