apiVersion: v2
name: bad
version: 0.1.0
description: one
description: two
