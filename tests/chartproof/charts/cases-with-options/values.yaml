kept: default
