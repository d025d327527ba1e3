"""The linter: rules, findings, waivers and reports."""
