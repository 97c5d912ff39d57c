"""Prints the ten slowest tests of a run of .ci/run.

usage: slowest_tests.py DIRECTORY   it has a folder of reports TEST-*.xml for each stage
"""

from __future__ import annotations

import sys
from pathlib import Path
from xml.etree import ElementTree


def main(directory: Path) -> None:
    tests = [
        (float(case.attrib["time"]), f"{report.parent.name}: {case.attrib['classname']}#{case.attrib['name']}")
        for report in directory.glob("*/TEST-*.xml")
        for case in ElementTree.parse(report).iterfind(".//testcase[@name]")  # An interrupted test has no name.
    ]
    for seconds, name in sorted(tests, reverse=True)[:10]:
        print(f"{seconds:5.0f} s  {name}")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
