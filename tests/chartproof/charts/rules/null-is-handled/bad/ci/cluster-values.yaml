cluster: {enabled: true}
