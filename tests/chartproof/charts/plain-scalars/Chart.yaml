apiVersion: v2
name: plain-scalars
version: 0.1.0
