web: {debug: true}
web: {port: 81}
