apiVersion: v2
name: cases
version: 0.1.0
