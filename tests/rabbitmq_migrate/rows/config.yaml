- old:
    extraConfiguration: |
      # default_user = nobody
      default_user=shop
      default_pass = 'a#b'
      default_user_tags.administrator = true
      heartbeat = 30
      listeners.tcp.default = 5672
      management.path_prefix = /mq
      management.tcp.port = 15672
      prometheus.tcp.port = 15692
      vm_memory_high_watermark.relative = 0.7 # of the limit
  new:
    broker:
      auth: {username: shop, password: a#b}
      managementPath: /mq
      memoryWatermark: 70%
      extraConfig: |
        heartbeat = 30
        quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true
- old: {extraConfiguration: vm_memory_high_watermark.absolute = 0.5GB}
  new: {broker: {memoryWatermark: "500000000"}}
