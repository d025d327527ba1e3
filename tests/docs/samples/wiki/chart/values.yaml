port: 80
password: "" # random if empty
