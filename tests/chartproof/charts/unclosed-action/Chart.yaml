apiVersion: v2
name: unclosed-action
version: 0.1.0
