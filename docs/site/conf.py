"""Sphinx's settings for the manual. The pages are plain Markdown, so the site takes its contents from README.md."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

project = html_title = "Laconic"
root_doc = "README"
extensions = ["myst_parser"]
exclude_patterns = ["**/target"]
myst_heading_anchors = 4
smartquotes = False
highlight_language = "text"

html_theme = "furo"
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_js_files = ["sidebar.js"]
html_copy_source = False
html_show_copyright = False
html_use_index = False

PAGE_LINK = re.compile(r"\]\(([\w/-]+)\.md\)")
CHANGELOG_LINK = re.compile(r"\]\((\.\./)+CHANGELOG\.md")
CHANGELOG_PAGE = "site/changelog"


def add_changelog(app: Any, name: str, source: list[str]) -> None:
    """Sphinx reads only the folder docs, so a page there takes the text of CHANGELOG.md and the links to that file."""
    if name == CHANGELOG_PAGE:
        source[0] = Path(app.srcdir).with_name("CHANGELOG.md").read_text("utf-8").replace("](docs/", "](../")
    else:
        source[0] = CHANGELOG_LINK.sub(f"]({'../' * name.count('/')}{CHANGELOG_PAGE}.md", source[0])


def add_contents(_: Any, name: str, source: list[str]) -> None:
    """Each section of the first page becomes a part of the sidebar, with the pages that it links to."""
    if name == root_doc:
        for section in source[0].split("\n## ")[1:]:
            pages = "\n".join(dict.fromkeys(PAGE_LINK.findall(section)))
            source[0] += f"\n```{{toctree}}\n:hidden:\n:caption: {section.splitlines()[0]}\n\n{pages}\n```\n"


def add_index(app: Any, error: Exception | None) -> None:
    if not error:
        shutil.copyfile(Path(app.outdir, f"{root_doc}.html"), Path(app.outdir, "index.html"))


def setup(app: Any) -> None:
    from pygments.lexers.special import TextLexer

    app.add_lexer("hocon", TextLexer)
    app.connect("source-read", add_changelog)
    app.connect("source-read", add_contents)
    app.connect("build-finished", add_index)
