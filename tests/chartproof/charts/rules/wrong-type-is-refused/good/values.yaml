image:
  repository: web
  tag: "1"
name: web
