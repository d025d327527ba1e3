apiVersion: v2
name: cases-give-what-is-required
version: 0.1.0
