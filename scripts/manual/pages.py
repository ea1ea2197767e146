# mypy: disable-error-code="import"
"""MkDocs hook: renders pages as GitHub does, and checks their links.

MkDocs' own parser reads nested lists and `\\|` in tables differently, so cmark-gfm, which is GitHub's, takes its place.
Links are written for the repository, and are translated here. A warning fails a strict build.
"""

import html
import logging
import os
import re
import shutil
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

import cmarkgfm
import pygments
from mkdocs.structure.files import File
from mkdocs.structure.toc import get_toc
from mkdocs.utils import get_relative_url
from pygments.formatters import HtmlFormatter
from pygments.lexers import get_lexer_by_name
from pygments.util import ClassNotFound

ROOT = Path(__file__).resolve().parents[2]
log = logging.getLogger("mkdocs.manual")


class Site:
    """Paths are those of the repository, and URLs are relative to the top of the site."""

    def __init__(self) -> None:
        self.url_of: dict[Path, str] = {}
        self.path_of: dict[str, Path] = {}
        self.markdown: dict[str, str] = {}
        self.anchors: dict[str, set[str]] = {}
        self.links: set[tuple[str, str, str]] = set()  # From a URL to a URL and an anchor.
        self.attachments: dict[str, Path] = {}
        self.indexed_folders: list[list[str]] = []  # The URL of each index, then those of its pages.

    def warn(self, url: str, problem: str) -> None:
        log.warning("%s: %s", self.path_of[url].relative_to(ROOT), problem)


site = Site()


def expand_folders(nav: list[Any], pages: list[Any]) -> list[Any]:
    """In the sidebar, `TITLE: FOLDER/` stands for the folder's index and its other pages."""
    def expand(entry: Any) -> Any:
        if isinstance(entry, dict):
            return {title: expand(value) for title, value in entry.items()}
        if isinstance(entry, list):
            return [expand(each) for each in entry]
        if not entry.endswith("/"):
            unlisted.pop(entry, None)
            return entry
        folder = [page for page in pages if page.src_uri.startswith(entry)]  # MkDocs puts the index first.
        site.indexed_folders.append([page.url for page in folder])
        return [expand(page.src_uri) for page in folder]

    unlisted = {page.src_uri: page.url for page in pages}
    nav = expand(nav)
    for url in unlisted.values():
        site.warn(url, "the sidebar lacks this page: add it to `nav` in mkdocs.yml")
    return nav


def on_files(files: Any, config: Any) -> None:
    global site
    site = Site()
    sources = {name: ROOT / path for name, path in config.extra["sources"].items()}
    for file in list(files):
        if Path(file.abs_src_path) in sources.values():
            files.remove(file)
    for name, path in sources.items():
        file = File(name, config.docs_dir, config.site_dir, False)
        file.abs_src_path = str(path)
        files.append(file)
    for file in files:
        path = sources.get(file.src_uri, ROOT / "docs" / file.src_uri)
        site.url_of[path], site.path_of[file.url] = file.url, path
    config.nav = expand_folders(config.nav, list(files.documentation_pages()))


def url_for(path: Path, page_url: str) -> str | None:
    """None for a folder that has no page in the site."""
    if path == ROOT / "docs/openapi.yaml" and not page_url.startswith("api/"):
        return "api/index.html"
    if path.is_dir():
        return site.url_of.get(path / "README.md")
    if path in site.url_of:
        return site.url_of[path]
    if path.suffix == ".md":
        site.warn(page_url, f"add {path.relative_to(ROOT)} to `sources` and `nav` in mkdocs.yml")
    # Browsers show a .txt file, but offer to save most others.
    url = f"files/{path.relative_to(ROOT)}" + ("" if path.suffix in (".png", ".svg") else ".txt")
    site.attachments[url] = path
    return url


def translate_link(match: re.Match[str], page_url: str) -> str:
    start, attribute, written = match.groups()
    link = urlsplit(html.unescape(written))
    if link.scheme or link.netloc:
        if attribute == "src":
            site.warn(page_url, f"{written} needs a network")
        return match[0]
    source = site.path_of[page_url]
    path = Path(os.path.normpath(source.parent / unquote(link.path))) if link.path else source
    if path not in site.url_of and not (path.is_relative_to(ROOT) and path.exists()):
        site.warn(page_url, f"the link {written} leads to no file")
        return match[0]
    url = url_for(path, page_url)
    if url is None:
        return f'{start}title="{path.relative_to(ROOT)}/ in the source code"'
    anchor = link.fragment if url.endswith(".html") else ""
    site.links.add((page_url, url, unquote(anchor)))
    return f'{start}{attribute}="{get_relative_url(url, page_url)}{anchor and "#" + anchor}"'


def highlight(match: re.Match[str]) -> str:
    language, code = match.groups()
    try:
        lexer = get_lexer_by_name(language or "text", stripnl=False)
        code = pygments.highlight(html.unescape(code), lexer, HtmlFormatter(nowrap=True))
    except ClassNotFound:
        pass
    return f'<div class="highlight" data-language="{language or ""}"><pre><code>{code}</code></pre></div>'


def add_anchors(content: str) -> tuple[str, list[Any]]:
    """Gives each heading GitHub's anchor, and returns the table of contents too."""
    taken: set[str] = set()
    parents: list[dict[str, Any]] = [{"level": 0, "children": []}]

    def add(match: re.Match[str]) -> str:
        level, title = int(match[1]), re.sub(r"<[^>]*>", "", match[2])
        anchor = slug = re.sub(r"[^\w -]", "", html.unescape(title).lower()).replace(" ", "-")
        repeats = 0
        while anchor in taken:
            repeats += 1
            anchor = f"{slug}-{repeats}"
        taken.add(anchor)
        while parents[-1]["level"] >= level:
            parents.pop()
        parents.append({"level": level, "id": anchor, "name": title, "children": []})
        parents[-2]["children"].append(parents[-1])
        link = f'<a class="headerlink" href="#{anchor}" title="Link to this section"></a>'
        return f'<h{level} id="{anchor}">{match[2]}{link}</h{level}>'

    return re.sub(r"<h([1-6])>(.*?)</h\1>", add, content), parents[0]["children"]


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    """Leaves MkDocs only the title."""
    site.markdown[page.file.url] = markdown
    return markdown.partition("\n")[0]


def on_page_content(_: str, page: Any, **__: Any) -> str:
    url = page.file.url
    content: str = cmarkgfm.markdown_to_html_with_extensions(
        site.markdown[url], cmarkgfm.Options.CMARK_OPT_UNSAFE,
        ["table", "autolink", "tagfilter", "strikethrough", "tasklist"])
    content = re.sub(r'(<(?:a|img)\b[^>]*? )(href|src)="([^"]*)"', lambda it: translate_link(it, url), content)
    content = re.sub(r'(?s)<pre><code(?: class="language-([^"]*)")?>(.*?)</code></pre>', highlight, content)
    content, headings = add_anchors(content)
    page.toc = get_toc(headings)
    site.anchors[url] = {"", *re.findall(r'<\w+ (?:id|name)="([^"]*)"', content)}
    return content


def on_post_page(output: str, **_: Any) -> str:
    """The indentation of the sidebar would be most of the site's size."""
    before, start, rest = output.partition("<article")
    return re.sub(r"\n\s+", "\n", before) + start + rest


def on_post_build(config: Any) -> None:
    for page, target, anchor in sorted(site.links):
        if anchor not in site.anchors.get(target, {""}):
            site.warn(page, f"{site.path_of[target].relative_to(ROOT)} has no heading #{anchor}")
    linked = {(page, target) for page, target, _ in site.links}
    for index, *pages in site.indexed_folders:
        for page in pages:
            if (index, page) not in linked:
                site.warn(index, f"this index lacks {site.path_of[page].name}")
    for url, path in site.attachments.items():
        copy = Path(config.site_dir, url)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, copy)
