replicas: 1
image: {repository: shop/web, tag: ""}
service: {port: 80}
ingress: {enabled: false, host: ""}
monitor: {enabled: false}
