apiVersion: v2
name: ledger
description: A store of events, used under two aliases.
version: 0.9.0
