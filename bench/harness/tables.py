"""What benchmarks print for bench/report: Markdown tables and a missed target. Other output is not published."""

import re

# Begins the last line of a benchmark that exits with 1 although its figures are valid.
MISSED = "Missed target: "


def row(*cells: object) -> str:
    return "| " + " | ".join(" ".join(str(cell).split()).replace("|", r"\|") for cell in cells) + " |"


def header(*names: str) -> str:
    return f"{row(*names)}\n{'|---' * len(names)}|"


def ratio(ours: float, theirs: float) -> str:
    """Bold where LynxDB loses."""
    return ("**{:.2f}**" if ours > theirs else "{:.2f}").format(ours / theirs)


def print_row(*cells: object) -> None:
    print(row(*cells), flush=True)


def print_header(*names: str) -> None:
    print("\n" + header(*names), flush=True)


def tables_in(output: str) -> str:
    """Other lines may come between the rows of a table."""
    rows = "\n".join(re.findall(r"(?m)^\|.*\|$", output))
    return re.sub(r"(?m)^(?=.*\n\|---)", "\n", rows).strip()
