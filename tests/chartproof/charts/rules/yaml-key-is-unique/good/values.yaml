base: &base
  colour: blue
other: &other
  size: 1
colours:
  one:
    <<: *base
    <<: *other
  two:
    colour: red
