# A StatefulSet under another name starts with empty volumes.
version: 2.0.0
old:
  templates/all.yaml: statefulset
new:
  templates/all.yaml:
    "  name: db\nspec:": "  name: database\nspec:"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  StatefulSet/db: is renamed StatefulSet/database: its pods stop, and its claims data-db-* are left unused
  verdict: major (1 major)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
