apiVersion: v2
name: clinic
description: A sound chart of shapes that shop does not have, for faults to be planted into.
version: 4.2.0
appVersion: "11"
dependencies:
  - name: parts
    version: 1.0.0
  - name: ledger
    version: 0.9.0
    alias: visits
    condition: visits.enabled
  - name: ledger
    version: 0.9.0
    alias: invoices
