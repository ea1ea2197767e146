"""MkDocs hook: makes the search work in a site that is opened from the disk.

There, a browser loads scripts but neither JSON nor a worker, so both become scripts. See theme/main.html.
"""

import json
from pathlib import Path
from typing import Any


def on_post_build(config: Any) -> None:
    site = Path(config.site_dir)
    index_file = site / "search/search_index.json"
    index = json.loads(index_file.read_bytes())
    index["docs"] = [entry for entry in index["docs"] if "/index.html" in entry["location"]
                     or not entry["location"].startswith(tuple(config.extra["unsearched"]))]
    index_file.write_text(json.dumps(index))
    index_file.with_suffix(".js").write_text(f"var __index = {json.dumps(index)};\n")
    worker = next(site.glob("assets/javascripts/workers/search.*.min.js")).read_text(encoding="utf-8")
    (site / "search/worker.js").write_text(f"var __worker = {json.dumps(worker)};\n")
