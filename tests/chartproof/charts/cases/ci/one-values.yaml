kept: one
