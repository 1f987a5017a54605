# SPDX-License-Identifier: Apache-2.0
"""Panels, rows and variables in Grafana's JSON."""

import re
from typing import Any

Json = dict[str, Any]

SOURCE = {"type": "prometheus", "uid": "${datasource}"}
STAT_OPTIONS = {
    "reduceOptions": {"calcs": ["last"]},
    "colorMode": "value",
    "graphMode": "none",
    "justifyMode": "auto",
    "orientation": "auto",
    "textMode": "value",
    "wideLayout": True,
    "showPercentChange": False,
    "percentChangeColorMode": "standard",
}
GRAPH_OPTIONS = {
    "legend": {"showLegend": True, "displayMode": "list", "placement": "bottom", "calcs": []},
    "tooltip": {"mode": "multi", "sort": "desc"},
}
LINK_TO_THE_OTHERS = {
    "type": "dashboards",
    "tags": ["weir"],
    "title": "Weir",
    "icon": "dashboard",
    "tooltip": "",
    "asDropdown": False,
    "targetBlank": False,
    "includeVars": True,
    "keepTime": True,
}
COLUMNS = 24
SELECTOR = re.compile(r"\b((?:weir|kafka|process)_\w+|up\b)(?:\{(.*?)\})?")


def narrowed(query: str, matchers: list[str]) -> str:
    def narrow(found: re.Match[str]) -> str:
        return f"{found[1]}{{{', '.join(filter(None, [*matchers, found[2]]))}}}"

    return SELECTOR.sub(narrow, query) if matchers else query


def stat(title: str, query: str, unit: str = "short", colours: tuple[str, ...] = ("text",)) -> Json:
    """`colours` are those of 0, of 1 and so on; the last holds for all above."""
    steps = [{"color": colour, "value": value or None} for value, colour in enumerate(colours)]
    defaults = {
        "unit": unit,
        "noValue": "unknown",
        "color": {"mode": "thresholds"},
        "thresholds": {"mode": "absolute", "steps": steps},
        # What nobody reports must not look well.
        "mappings": [
            {"type": "special", "options": {"match": "null", "result": {"color": "gray"}}}
        ],
    }
    return {
        "type": "stat",
        "title": title,
        "fieldConfig": {"defaults": defaults, "overrides": []},
        "options": STAT_OPTIONS,
        "targets": [{"expr": query, "instant": True, "range": False}],
    }


def graph(title: str, unit: str, lines: dict[str, str], about: str = "") -> Json:
    """`lines` are queries by their legends."""
    drawn = {"fillOpacity": 8, "showPoints": "never", "axisSoftMin": 0}
    return {
        "type": "timeseries",
        "title": title,
        "description": about,
        "fieldConfig": {"defaults": {"unit": unit, "custom": drawn}, "overrides": []},
        "options": GRAPH_OPTIONS,
        "targets": [{"expr": query, "legendFormat": legend} for legend, query in lines.items()],
    }


def variable(label: str, series: str) -> Json:
    return {
        "type": "query",
        "name": label,
        "datasource": SOURCE,
        "query": f"label_values({series}, {label})",
        "refresh": 2,
        "sort": 1,
    }


def laid_out(rows: list[list[Json]], matchers: list[str]) -> list[Json]:
    panels: list[Json] = []
    top = 0
    for row in rows:
        width, height = COLUMNS // len(row), 4 if row[0]["type"] == "stat" else 8
        for column, panel in enumerate(row):
            targets = [
                target
                | {
                    "datasource": SOURCE,
                    "refId": chr(ord("A") + i),
                    "expr": narrowed(target["expr"], matchers),
                }
                for i, target in enumerate(panel["targets"])
            ]
            place = {"x": column * width, "y": top, "w": width, "h": height}
            own = {"id": len(panels) + 1, "datasource": SOURCE, "gridPos": place}
            panels.append(panel | own | {"targets": targets})
        top += height
    return panels


def dashboard(name: str, rows: list[list[Json]], **choices: str) -> Json:
    """Each of `choices` is a label that the viewer chooses a value of, and a series that has it."""
    variables: list[Json] = [{"type": "datasource", "name": "datasource", "query": "prometheus"}]
    matchers: list[str] = []
    for label, series in ({"namespace": "weir_build_info"} | choices).items():
        variables.append(variable(label, narrowed(series, matchers)))
        matchers.append(f'{label}="${label}"')
    return {
        "uid": f"weir-{name}",
        "title": f"Weir / {name.capitalize()}",
        "tags": ["weir"],
        "schemaVersion": 39,
        "graphTooltip": 1,
        "refresh": "30s",
        "time": {"from": "now-1h", "to": "now"},
        "links": [LINK_TO_THE_OTHERS],
        "annotations": {"list": []},
        "templating": {"list": variables},
        "panels": laid_out(rows, matchers),
    }
