# Mistakes in a chartproof.yaml, each with the error message that follows the file name.
- file: |
    cases:
      ha: {kubeVersions: []}
  message: |-
    2: cases.ha.kubeVersions: unknown key, did you mean kubeVersion?
- file: |
    case: {}
  message: |-
    1: case: unknown key, did you mean cases?
- file: |
    masks: []
    masks: []
  message: |-
    2: masks: is already defined on line 1
- file: |
    cases: [ha]
  message: |-
    1: cases: expected a mapping, found ['ha']
- file: |
    cases: {ha: {kubeVersion: 1.30}}
  message: |-
    1: cases.ha.kubeVersion: expected a version in quotes, "1.30", found the number 1.3
- file: |
    cases: {ha: {upgrade: maybe}}
  message: |-
    1: cases.ha.upgrade: expected true or false, found 'maybe'
- file: |
    cases: {ha: {release: [a]}}
  message: |-
    1: cases.ha.release: expected a string, found ['a']
- file: |
    cases: {ha: {values: ci/no.yaml}}
  message: |-
    1: cases.ha.values: no such file: FOLDER/ci/no.yaml
- file: |
    cases: {haa: {upgrade: true}}
  message: |-
    1: cases.haa: has no values, and no ci/haa-values.yaml, did you mean ha?
- file: |
    cases: {other: {}}
  message: |-
    1: cases.other: has no values, and no ci/other-values.yaml; use values: {} for the defaults
- file: |
    cases: {other: {matrix: {upgrade: [true]}}}
  message: |-
    1: cases.other: has no values, and no ci/other-values.yaml; use values: {} for the defaults
- file: |
    cases: {ha: {set: {image.tag: "7.0"}}}
  message: |-
    1: cases.ha.set: expected strings such as image.tag=7.0, found a mapping
- file: |
    cases: {ha: {set: [replicas=1, image.tag: 7.0]}}
  message: |-
    1: cases.ha.set[1]: expected strings such as image.tag=7.0, found a mapping
- file: |
    cases:
      ha:
        values:
          image.tag: "7.0"
  message: |-
    4: cases.ha.values[image.tag]: is one key with a dot in it; write set: [image.tag=7.0], or nested maps
- file: |
    cases: {ha: {values: [ci/tls-values.yaml, {tls.on: true}]}}
  message: |-
    1: cases.ha.values[1][tls.on]: is one key with a dot in it; write set: [tls.on=true], or nested maps
- file: |
    cases: {size: {matrix: {values: {one: {"hosts[0].port": 80}}}}}
  message: |-
    1: cases.size.matrix.values.one[hosts[0].port]: is one key with a dot in it; write set: ["hosts[0].port=80"], or nested maps
- file: |
    cases: {ha: {values: {pod.labels: {a: b}}}}
  message: |-
    1: cases.ha.values[pod.labels]: is one key with a dot in it; write nested maps
- file: |
    cases: {ha: {values: {image.tag: "7"}}}
  message: |-
    1: cases.ha.values[image.tag]: is one key with a dot in it; write nested maps
- file: |
    cases: {"x*": {}}
  message: |-
    1: cases.x*: matches no file in ci/
- file: |
    cases: {ha: {matrix: {masks: []}}}
  message: |-
    1: cases.ha.matrix.masks: unknown key, expected one of: values, set, release, namespace, kubeVersion, apiVersions, upgrade, objects, expectFailure
- file: |
    cases: {ha: {matrix: {values: [{a: 1}]}}}
  message: |-
    1: cases.ha.matrix.values[0]: "{'a': 1}" is not a valid folder name; label it: {label: {'a': 1}}
- file: |
    cases: {ha: {matrix: {upgrade: []}}}
  message: |-
    1: cases.ha.matrix.upgrade: an axis needs at least one choice
- file: |
    cases: {ha: {matrix: {upgrade: true}}}
  message: |-
    1: cases.ha.matrix.upgrade: expected a list, found True
- file: |
    cases: {ha: {objects: {kind: Secret}}}
  message: |-
    1: cases.ha.objects: expected an object with apiVersion, kind and metadata.name
- file: |
    masks: [{object: Secret/a}]
  message: |-
    1: masks[0]: lacks paths; a mask is object: Kind/name and paths: [/data/key]
- file: |
    masks: [{object: Secret/a, paths: data.password}]
  message: |-
    1: masks[0].paths: expected a JSON pointer such as /data/password, found 'data.password'
- file: |
    cases: &it {ha: *it}
  message: |-
    1:8: excessive aliasing: its aliases expand to too much data. Use fewer aliases
         1 | cases: &it {ha: *it}
