kept: two
