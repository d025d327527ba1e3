# Two values leave values.yaml: one that templates still read, and one that they never read.
version: 1.1.0
old:
  values.yaml: |
    color: red
    unread: 1
  templates/all.yaml: config-map
new:
  values.yaml: |
    {}
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values color: no longer has a default
         color: "red" -> nothing
  patch  ConfigMap/settings: changes in place
         data.color: "red" -> "none"
  patch  values unread: is removed, and was unused
         unread: 1 -> nothing
  verdict: minor (1 minor, 2 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
