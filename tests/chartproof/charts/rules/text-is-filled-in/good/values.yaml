given: yes it is
port: 8080
