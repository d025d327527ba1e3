"""`workers run`: a message's path from its delivery to its handler, and to an ack or a retry."""
