"""How a value becomes a message's body, and a body becomes what a handler takes."""
