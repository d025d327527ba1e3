apiVersion: v2
name: parts
type: library
description: Whole objects, for others to include.
version: 1.0.0
