apiVersion: v2
name: cases-with-options
version: 1.0.0
