apiVersion: v2
name: clinic
description: A valid chart, with shapes that valid-shop lacks.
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
