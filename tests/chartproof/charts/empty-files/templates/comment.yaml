# Nothing but words.
---
---
# And more words.
