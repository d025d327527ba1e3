# Zensical's settings, in the format of MkDocs. tools/scripts/docs_site.py adds the pages and the menu.
site_name: rabbitmq-workers
use_directory_urls: false
exclude_docs: "!.github" # hidden folders are left out by default
theme:
  variant: classic
  logo: icon.svg
  favicon: icon.svg
  font: false # no requests to Google
  features: [content.code.copy, navigation.sections, navigation.footer, search.highlight]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default, primary: black }
    - { media: "(prefers-color-scheme: dark)", scheme: slate, primary: black }
extra_css: [site.css]
plugins:
  - search
markdown_extensions:
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
  - admonition
  - pymdownx.quotes:
      callouts: true # GitHub's > [!WARNING]
  - pymdownx.highlight
  - pymdownx.superfences
