# Cases that need more than a file in ci/, and waivers for accepted lint findings.
cases:
  a-typo-is-refused:
    values: { replcias: 2 }
    expectFailure: replcias

waivers:
  - rule: reference-names-an-object
    case: everything-on
    reason: It refers to objects that already exist in the cluster, such as a pull secret
  - rule: reference-names-an-object
    object: "*/shop*"
    case: existing-names
    reason: It names a ServiceAccount that the release does not create
