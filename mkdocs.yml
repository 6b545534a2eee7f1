# The site that make docs builds from docs/. tools/site/hooks.py derives the navigation from docs/README.md.
site_name: Tombolo
site_url: https://tombolo-dev.github.io/tombolo/
site_dir: bin/site
hooks: [tools/site/hooks.py]

extra:
  # The base of the links that leave docs/. With repo_url instead, the theme would call GitHub's API from every page.
  source_url: https://github.com/tombolo-dev/tombolo/blob/main/

theme:
  name: material
  font: false # the default fonts are loaded from Google
  features: [content.code.copy, navigation.sections, search.highlight]

plugins:
  - search:
      fields:
        title: {boost: 30} # with the default of 1000, one word of an error in any heading outranks the error's whole text

markdown_extensions:
  - sane_lists # a numbered list continues after a code block
  - toc:
      permalink: true
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

strict: true # a warning fails the build
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
