# The release doesn't change, but a changed archive still needs a new version.
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: deployment
new:
  values.yaml: |
    # The tag of the image.
    tag: 1.27.0
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  verdict: patch (files change, but the same values render the same release in the cases tried)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
