global:
  shared: everywhere
own: parent
cache:
  enabled: true
secondCache:
  enabled: false
  own: second
