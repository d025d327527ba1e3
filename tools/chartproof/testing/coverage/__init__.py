"""Branch coverage for templates.

Each body of `if`, `with`, `range`, `else` and `define` is a branch, and so is an implicit `else`.
Coverage is measured by instrumenting the templates and rendering them with Helm.
"""
