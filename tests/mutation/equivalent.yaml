# Mutants that no test can kill, as they do what the original does, each with the reason.
"chartproof.lint.rules.api_is_served.check: not found -> False":
  it saves a render, and of nothing found nothing is left
"chartproof.lint.rules.path_names_a_mounted_file.check: any(mounted.values()) -> True":
  it saves time, and below a mount of unknown files no path is looked at
"chartproof.lint.rules.api_is_served._gone_after: now.version == versions()[-1] or api in schemas_for(versions()[-1]).kinds -> api in schemas_for(versions()[-1]).kinds":
  it saves reading schemas, and an API that the newest version was just seen to have is not gone
"chartproof.kubernetes.references.is_backend: reference.kind == SERVICE and reference.manifest.kind in BACKENDS -> reference.kind == SERVICE":
  the only other kind that names a Service, StatefulSet, has no port beside the name
"chartproof.lint.rules.hook_finds_what_it_needs.check: not release.hooks -> False":
  it saves time, and without hooks everything is made at once
"chartproof.lint.rules.hook_finds_what_it_needs._needs: reference.kind != 'ServiceAccount' -> False":
  it saves time, and no subject of a binding is the target of a reference of another kind
"chartproof.kubernetes.reference_fields.spread: body is not None -> True":
  it saves time, and below nothing there is no mapping
"chartproof.lint.rules.name_fits_its_limits._with_long_name: not suspects -> False":
  it saves a render, and of no suspects none is left
"chartproof.lint.rules.pod_reaches_its_security_level._noted: obstacle.level == wanted -> True":
  obstacles come in the order of their levels, so that the first is of the level that is wanted
"chartproof.lint.rules.reference_names_a_key.check: reference.key is None or reference.optional or target is None -> reference.optional or target is None":
  without a key there is no target either; the type checker needs to be told
"chartproof.lint.rules.reference_names_a_key.check: reference.key is None -> False":
  it saves time, and the next condition passes over a reference without a key
"chartproof.lint.rules.selector_matches_its_pods.check: not pod.path -> False":
  it saves time, and a pod by itself has no selector
"chartproof.lint.rules.text_is_filled_in.check: manifest.kind != 'Secret' and (not _SUSPECT.search(manifest.text)) -> False":
  it saves time, and what is not in the text of an object is in none of its fields
"chartproof.lint.rules.name_fits_its_limits._suspects: Finding.at(it, ('metadata', 'name'), f'another {it.kind} ... -> a warning":
  whoever calls it makes a warning of it in any case
"chartproof.kubernetes.references._at: kind in (CONFIG_MAP, SECRET) -> True":
  what names objects of other kinds has no items
"chartproof.kubernetes.volumes.files: paths or () -> paths":
  None is excluded already; the type checker needs to be told
"chartproof.kubernetes.volumes._files: (picked := fields(source, field)) -> True":
  a volume without such a source has no name, and no object is found by none
"chartproof.testing.snapshots.explain.cause: line <= len(lines) -> True":
  a guard, as the line was found in these very lines
"chartproof.testing.snapshots.writer._write_leaf: isinstance(item, str) and '\\n' in item and _has_lines(item) -> isinstance(item, str) and _has_lines(item)":
  it saves time, and a text without a line break has no lines
"chartproof.testing.coverage.probes._written: name == first -> True":
  it keeps the change small, as a definition that comes again is the same one
"chartproof.kubernetes.keyed_lists._key: not fields or not isinstance(item, dict) -> not isinstance(item, dict)":
  it saves time, and of no fields an empty key is written
"chartproof.lint.rules.immutable_field_carries_no_version.check: not _by_key(release) -> False":
  it saves a render, after which there would be nothing to compare
"chartproof.lint.probe.Probe.has_effect: changed is None or changed == self.lines -> changed is None":
  it saves a render; equal output has no changed lines
"chartproof.lint.probe.Probe.crash: error and self._error(self.chart, values) -> self._error(self.chart, values)":
  it saves schema validation; a schema cannot make a template crash
"chartproof.lint.probe.Probe._again: self._render(self.values) or [] -> self._render(self.values)":
  the same render has just succeeded, so this only guards against a chart that fails at random
"chartproof.lint.rules.immutable_field_carries_no_version.check: any(_changes(release, upgrade)) -> True":
  it saves a render, and the second comparison finds nothing where the first found nothing
