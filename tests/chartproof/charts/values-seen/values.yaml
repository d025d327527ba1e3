kept: default
removed: default
map:
  kept: default
  removed: default
list: [default]
