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
    metric_relabel_configs:
      # postgres_exporter adds this label to the series of custom queries. Joins with its other series, as in Pigsty's rules, fail with it.
      - source_labels: [__name__]
        regex: pg_db_.+|pg_in_recovery|pg_database_.+|pg_stat(io)?_user_tables_.+
        target_label: server
        replacement: ""
      # pg_exporter reports a standby's name with the epoch that it has in quorum mode.
      - source_labels: [appname]
        regex: (.+)@[0-9]+
        target_label: appname

  # The node exporter of each database host, if you have installed it. Only Pigsty's rules need it. They expect one target for a
  # host, also with several instances, so the labels of the instance are dropped.
  - job_name: node
    file_sd_configs:
      - files: ["/var/lib/matriarch/orchestrator/targets/pgsql/*.yml"]
    relabel_configs:
      - { source_labels: [__address__], regex: "(.+):[0-9]+", target_label: __address__, replacement: "$1:9100" }
      - { target_label: __scheme__, replacement: http }
      - { target_label: job, replacement: node }
      - { action: labeldrop, regex: cls|ins }

  # The orchestrators. They require a token, so add authorization: { credentials_file: FILE }
  # with the output of: matriarch token create prometheus --expires 365d
  - job_name: matriarch
    # With matriarch.http.tls, add tls_config: { ca_file: ... }
    honor_labels: true # keep the cls label, which names the PostgreSQL cluster
    file_sd_configs:
      - files: ["/var/lib/matriarch/orchestrator/targets/matriarch/*.yml"]
