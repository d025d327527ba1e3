apiVersion: v2
name: good
version: 0.1.0
