existingSecret: made-elsewhere
