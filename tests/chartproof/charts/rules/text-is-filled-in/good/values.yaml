given: yes it is
port: 8080
bytes: 2000000
