# Metric names follow the JMX exporter with lowercaseOutputName. See docs/alerts.md.
groups:
  - name: kafka-rebalances
    rules:
      - alert: KafkaRebalanceStuck
        expr: sum by (job) (kafka_server_group_coordinator_metrics_classic_group_count{state=~"PreparingRebalance|CompletingRebalance"}) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: A classic group has been rebalancing for 3 minutes, or groups keep taking turns.
      - alert: KafkaReconciliationStuck
        expr: sum by (job) (kafka_server_group_coordinator_metrics_consumer_group_count{state="Reconciling"}) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: A KIP-848 group has been reconciling for 3 minutes, or groups keep taking turns.
      - alert: KafkaConsumerKeepsRebalancing
        # A deployment ends before the "for" period does.
        expr: increase(kafka_consumer_consumer_coordinator_metrics_rebalance_total[5m]) > 0.5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.client_id }} has rebalanced at least every 5 minutes for 15 minutes."
