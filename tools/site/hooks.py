# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

"""MkDocs hooks that build a site from pages that are written for GitHub."""

import logging
import os
import re
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from markdown import Markdown
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

log = logging.getLogger("mkdocs.hooks")

INDEX = "README.md"
MERMAID = "assets/mermaid/mermaid.min.js"
# The search matches single words, and errors consist of common ones. GitHub would display this setting if it were in the page.
SEARCH_BOOSTS = {"troubleshooting.md": 8}
PAGE_LINK = re.compile(r"\]\(([\w-]+\.md)[#)]")
SOURCE_LINK = re.compile(r"\]\(\.\./(?P<path>[^)#]*)(?P<anchor>#[^)]*)?\)")
LIST_MARKER = re.compile(r"([*-]|\d+\.) ")


def on_config(config: MkDocsConfig) -> None:
    """Creates one section of the navigation for each heading of the index."""
    index = Path(config.docs_dir, INDEX).read_text(encoding="utf-8")
    introduction, *sections = index.split("\n## ")
    config.nav = [INDEX, *linked_pages(introduction)]
    for section in sections:
        title, _, body = section.partition("\n")
        config.nav.append({title: linked_pages(body)})


def on_files(files: Files, config: MkDocsConfig) -> None:
    """Adds Mermaid and its license to the site."""
    package = Path(os.environ["MERMAID_PACKAGE"])
    files.append(File.generated(config, MERMAID, abs_src_path=str(package / "dist/mermaid.min.js")))
    files.append(File.generated(config, "assets/mermaid/LICENSE", abs_src_path=str(package / "LICENSE")))


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    """Gives a page the anchors, links and lists that it has on GitHub, and its weight in the search."""
    page.meta["search"] = {"boost": SEARCH_BOOSTS.get(page.file.src_uri, 1)}
    config.mdx_configs["toc"]["slugify"] = github_slugger()
    markdown = SOURCE_LINK.sub(lambda link: source_link(link, page, config), markdown)
    return indent_lists(markdown)


def on_page_content(html: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    """Loads Mermaid on a page with a diagram. The theme would otherwise fetch it from a CDN."""
    if 'class="mermaid"' not in html:
        return html
    url = files.get_file_from_path(MERMAID).url_relative_to(page.file)
    return f'{html}<script src="{url}"></script>'


def linked_pages(text: str) -> list[str]:
    """Returns the pages that text links to, each once."""
    return list(dict.fromkeys(PAGE_LINK.findall(text)))


def github_slugger() -> Callable[[str, str], str]:
    """Returns a function that computes GitHub's anchors for the headings of one page, which numbers repeated headings."""
    seen: Counter[str] = Counter()

    def slugify(heading: str, separator: str) -> str:
        slug = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)
        repeats = seen[slug]
        seen[slug] += 1
        return f"{slug}{separator}{repeats}" if repeats else slug

    return slugify


def source_link(link: re.Match[str], page: Page, config: MkDocsConfig) -> str:
    """Points a link that leaves docs/ to GitHub, and warns if its target is missing. MkDocs checks only the links within docs/."""
    path, anchor = link["path"], link["anchor"] or ""
    target = Path(config.docs_dir).parent / path
    if not target.exists():
        log.warning("%s links to ../%s, which does not exist", page.file.src_uri, path)
    elif anchor and not has_anchor(target, anchor.removeprefix("#")):
        log.warning("%s links to ../%s, which has no anchor %s", page.file.src_uri, path, anchor)
    return f"]({config.extra['source_url']}{path}{anchor})"


def has_anchor(document: Path, anchor: str) -> bool:
    renderer = Markdown(extensions=["toc", "pymdownx.superfences"], extension_configs={"toc": {"slugify": github_slugger()}})
    return f' id="{anchor}"' in renderer.convert(document.read_text(encoding="utf-8"))


def indent_lists(markdown: str) -> str:
    """Indents the content of list items by four spaces, as MkDocs requires. GitHub aligns it with the text after the marker."""
    lines = []
    padding = ""
    fenced = False
    for line in markdown.split("\n"):
        if line.startswith("```"):
            fenced = not fenced
        if line.startswith(" "):
            line = padding + line
        elif line:
            marker = None if fenced else LIST_MARKER.match(line)
            padding = " " * (4 - marker.end()) if marker else ""
        lines.append(line)
    return "\n".join(lines)
