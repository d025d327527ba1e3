apiVersion: v2
name: failing-templates
version: 0.1.0
