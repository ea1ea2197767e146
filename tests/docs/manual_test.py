"""The manual builds, needs no network, and its build refuses what is broken. Run: manual_test.py [CLASS]"""

import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def build(root, site):
    return subprocess.run([root / "scripts/build-manual", site], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, timeout=240, check=False)


class Manual(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="lynxdb-manual-")))
        result = build(ROOT, cls.site)
        assert result.returncode == 0, result.stderr

    def test_pages_load_only_files_of_the_site(self):
        for page in self.site.rglob("*.html"):
            for url in re.findall(r'<(?:script|link|img)\b[^>]* (?:src|href)="([^"]*)"', page.read_text()):
                self.assertTrue(not url.startswith("/") and (page.parent / url).is_file(), f"{page} loads {url}")

    def test_the_api_reference_has_every_path(self):
        reference = "".join(page.read_text() for page in self.site.glob("api/*.html"))
        paths = re.findall(r'^  "?(/[^":]*)"?:', (ROOT / "docs/openapi.yaml").read_text(), re.MULTILINE)
        self.assertGreater(len(paths), 200)
        self.assertEqual([path for path in paths if path + "\n" not in reference], [])

    def test_the_search_covers_the_guide_and_the_api(self):
        script = (self.site / "search/search_index.js").read_text()
        locations = {entry["location"] for entry in json.loads(script[script.index("{"):].rstrip(";\n"))["docs"]}
        self.assertLessEqual({"guide/install.html#run-a-server", "api/queries.html#run-a-query"}, locations)


def named_releases(page, current):
    """The releases and feature levels that a page names. Commands and their output may show the current version."""
    code = re.compile(r"^```.*?^```$|`[^`\n]*`|^    [^\n]*", re.MULTILINE | re.DOTALL)
    page = code.sub(lambda match: match[0].replace(current, ""), page)
    page = re.sub(r"\]\([^)]*\)", "", page)
    release = r"(?<![\d.])0\.\d+\.\d+(?!\.?\d)"
    level = r"\b(?i:feature\s+levels?(?:\s+is)?|(?:at|below|before|from|until)\s+level)\s+\d+\b"
    return re.findall(f"{release}|{level}", page)


class OneProduct(unittest.TestCase):
    def test_releases_and_levels_are_told_from_other_numbers(self):
        page = ("Since 0.9.0. From level 11, or [feature level](upgrade.md)\n10. Not 0.12.0, but `lynxdb_0.12.0.deb`.\n"
                "```\nversion 0.12.0 on 10.0.0.7, 0.0.0.0, level=10\n```\nLevel 2 merges take 0.5 s.")
        self.assertEqual(named_releases(page, "0.12.0"), ["0.9.0", "From level 11", "feature level\n10", "0.12.0"])

    def test_only_the_upgrade_page_and_the_formats_name_them(self):
        current = re.search(r"project\([^)]*VERSION ([\d.]+)", (ROOT / "CMakeLists.txt").read_text())[1]
        pages = {ROOT / "README.md", ROOT / "CONTRIBUTING.md", ROOT / "web/README.md", *ROOT.glob("docs/**/*.md")}
        pages -= {ROOT / "docs/guide/upgrade.md", *ROOT.glob("docs/formats/*.md")}
        found = {str(page.relative_to(ROOT)): names for page in pages
                 if (names := named_releases(page.read_text(), current))}
        self.assertFalse(found, "describe the current product there, and move the rest to docs/guide/upgrade.md")


class SmallManual(unittest.TestCase):
    """The real scripts and settings, with a few pages of its own."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lynxdb-manual-")))
        shutil.copytree(ROOT / "scripts", self.root / "scripts")
        settings = (ROOT / "mkdocs.yml").read_text().partition("  sources:")[0]
        self.write("mkdocs.yml", settings + "  sources: {index.md: README.md}\n"
                                            "nav: [index.md, guide/http-api.md, {API: api/}, {Notes: notes/}]")
        self.write("docs/openapi.yaml", "{info: {description: x}, tags: [], paths: {},"
                                        " components: {schemas: {}, securitySchemes: {}}}")
        self.write("docs/guide/http-api.md", "# API")
        self.write("docs/notes/README.md", "# Notes")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text + "\n")

    def test_pages_are_read_as_on_github(self):
        self.write("deploy/a.yaml", "a: 1")
        self.write("README.md", "# Top\n## `a.b_c`, or --d?\n## Top\n[1](#ab_c-or---d) [2](#top-1) [3](docs/notes)\n"
                                "[4](deploy/a.yaml#L1) [5](deploy) [6](docs/openapi.yaml)\n- list\n  - nested\n\n"
                                "| a |\n|---|\n| `b \\| c` |")
        result = build(self.root, self.root / "site")
        self.assertEqual(result.returncode, 0, result.stderr)
        page = (self.root / "site/index.html").read_text()
        for part in ('<h2 id="ab_c-or---d">', '<h2 id="top-1">', 'href="notes/index.html">3',
                     'href="files/deploy/a.yaml.txt">4', 'in the source code">5', 'href="api/index.html">6',
                     "<li>list\n<ul>", "<code>b | c</code>"):
            self.assertIn(part, page)
        self.assertEqual((self.root / "site/files/deploy/a.yaml.txt").read_text(), "a: 1\n")

    def test_each_fault_is_named(self):
        self.write("README.md", "# Top\n[1](gone.md) [2](docs/notes/README.md#gone) [3](OTHER.md)\n"
                                "![4](https://example.com/a.png)")
        for name in ("OTHER.md", "docs/unlisted.md", "docs/notes/new.md"):
            self.write(name, "# Page")
        result = build(self.root, self.root / "site")
        self.assertEqual(result.returncode, 1)
        for problem in ("gone.md leads to no file", "has no heading #gone", "add OTHER.md to", "a.png needs a network",
                        "docs/unlisted.md: the sidebar lacks", "this index lacks new.md"):
            self.assertIn(problem, result.stderr)

    def test_a_directory_with_other_files_is_left_alone(self):
        self.write("mine/notes.txt", "mine")
        self.assertIn("holds other files", build(self.root, self.root / "mine").stderr)
        self.assertTrue((self.root / "mine/notes.txt").exists())


if __name__ == "__main__":
    unittest.main()
