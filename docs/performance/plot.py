"""Draws the first table of docs/performance.md as docs/guide/src/performance.svg."""

import re
from pathlib import Path

DOCS = Path(__file__).resolve().parent.parent
JAVA, TUNED_JAVA, FLINK = 1, 2, 3  # The table's columns.
NAMES = {JAVA: "Java", TUNED_JAVA: "Tuned Java", FLINK: "Flink"}
COLORS = {JAVA: "#0072b2", TUNED_JAVA: "#8ecbee", FLINK: "#e69f00"}
WIDTH, TOP, BOTTOM = 900, 84, 534
UNIT = 36  # Pixels for a ratio of 1, in both panels.
BAR = 12


def read_rows():
    page = (DOCS / "performance.md").read_text(encoding="utf-8")
    table = page[page.index("| Workload") :].split("\n\n")[0]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in table.splitlines()[2:]]


def text(x, y, content, size=12, anchor="start"):
    return f'<text x="{x:.1f}" y="{y:.1f}" font-size="{size}" text-anchor="{anchor}">{content}</text>'


def bar(x, y, width, column):
    return f'<rect x="{x}" y="{y:.1f}" width="{width:.1f}" height="{BAR}" fill="{COLORS[column]}"/>'


def panel(rows, columns, left, last_tick):
    for index, column in enumerate(columns):
        yield bar(left + 70 * index, TOP - 22, BAR, column)
        yield text(left + 70 * index + 18, TOP - 11, NAMES[column], size=13)
    for tick in range(last_tick + 1):
        x = left + tick * UNIT
        yield f'<path d="M{x} {TOP}V{BOTTOM}" stroke="{"#555" if tick == 1 else "#e8e8e8"}"/>'
        yield text(x, BOTTOM + 16, f"{tick}×", anchor="middle")
    rows = [row for row in rows if row[columns[0]]]
    for number, row in enumerate(rows):
        middle = TOP + (number + 0.5) * (BOTTOM - TOP) / len(rows)
        yield text(left - 8, middle + 4, row[0], anchor="end")
        for index, column in enumerate(columns):
            figures = re.findall(r"[\d.]+", row[column])
            median, low, high = (float(figure) * UNIT for figure in figures)
            y = middle + (index - len(columns) / 2) * BAR
            yield bar(left, y, median, column)
            yield f'<path d="M{left + low:.1f} {y + BAR / 2:.1f}H{left + high:.1f}" stroke="#222"/>'
            yield text(left + high + 5, y + BAR - 2, figures[0], size=11)


def main():
    rows = read_rows()
    height = BOTTOM + 30
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" font-family="sans-serif">',
        '<rect width="100%" height="100%" fill="#fff"/>',
        text(16, 26, "Rust's records per CPU-second, as a multiple of each competitor's", size=17),
        text(16, 46, "Above 1×, Rust needs less CPU time. Bars and numbers are medians; lines span the rounds."),
        *panel(rows, [JAVA, TUNED_JAVA], left=145, last_tick=9),
        *panel(rows, [FLINK], left=675, last_tick=5),
        "</svg>\n",
    ]
    (DOCS / "guide/src/performance.svg").write_text("\n".join(parts), encoding="utf-8")


if __name__ == "__main__":
    main()
