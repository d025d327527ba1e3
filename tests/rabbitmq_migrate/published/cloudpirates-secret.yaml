service: {amqpPort: 5672}
auth: {username: kiosk, existingSecret: login, existingPasswordKey: password, existingErlangCookieKey: cookie}
