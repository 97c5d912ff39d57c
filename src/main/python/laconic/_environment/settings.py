"""This machine's settings of pip and uv, such as a site's mirror."""

from __future__ import annotations

import ast
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from .project import Project, read_toml
from .requirements import local_path

CHOOSES_PACKAGES = re.compile(
    r"(?!.*(PASSWORD|USERNAME)$).*(INDEX|FIND.LINKS|CONSTRAINT|OVERRIDE|EXCLUDE|BINARY|TORCH|RESOLUTION|GROUP|NO.BUILD"
    r"|NO.DEV|NO.DEPS|NO.SOURCES|CONFIG.SETTING|PRERELEASE|^PRE$)",
    re.IGNORECASE,
)
SECONDS = 60


class Settings:
    def __init__(self) -> None:
        self._pip = _pip_settings()
        user = Path(os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config"))
        system = [Path(each) for each in [*os.environ.get("XDG_CONFIG_DIRS", "/etc/xdg").split(":"), "/etc"] if each]
        self._system_files = [file for each in system if os.path.isfile(file := each / "uv/uv.toml")]
        files = [*self._system_files, user / "uv/uv.toml", Path(os.environ.get("UV_CONFIG_FILE") or os.devnull)]
        self.uv_files = [read_toml(file) for file in files]
        variables = {name: value for name, value in os.environ.items() if name.startswith("UV_")}
        self.choices = {name: value for name, value in (self._pip | variables).items() if CHOOSES_PACKAGES.match(name)}
        """The settings that decide which packages are installed."""

    def for_uv(self, project: Project, scratch: Path) -> dict[str, str]:
        """Variables that give uv the settings of pip. They rank below all of uv's own."""
        pip, requirements = self._pip, project.requirements
        table: dict[str, object] = {"allow-insecure-host": pip.get("trusted-host", "").split()}
        links = {word: local_path(word, project.root) for word in pip.get("find-links", "").split()}
        table["find-links"] = [str(path or word) for word, path in links.items() if not path or path.exists()]
        if pip.get("no-index", "").lower() in ("1", "true", "yes", "on"):
            table["no-index"] = True
        if not requirements.has(r"-i|--index-url"):  # For pip the file's index prevails, and for uv the machine's.
            table |= {"index-url": pip["index-url"]} if pip.get("index-url") else {}
            table |= {"extra-index-url": pip["extra-index-url"].split()} if pip.get("extra-index-url") else {}
        if not project.needs_uv and ("extra-index-url" in table or requirements.has("--extra-index-url")):
            table["index-strategy"] = "unsafe-best-match"  # pip takes the highest version of all indexes.
        variables = {}
        if not self._system_files or any(table.values()):
            # uv reads only the first of the system's files. So that file's text follows, and its keys prevail.
            system = self._system_files[:1]
            table = {key: value for key, value in table.items() if not any(key in read_toml(each) for each in system)}
            (scratch / "uv").mkdir(mode=0o700)  # An index's URL may have a password.
            text = "".join(f"{key} = {json.dumps(value, ensure_ascii=False)}\n" for key, value in table.items())
            text += "".join(each.read_text(encoding="utf-8-sig") for each in system)
            (scratch / "uv/uv.toml").write_text(text, encoding="utf-8")
            variables["XDG_CONFIG_DIRS"] = str(scratch)
        names = {"cert": "SSL_CERT_FILE", "constraint": "UV_CONSTRAINT", "proxy": "ALL_PROXY"}
        return variables | {name: pip[key] for key, name in names.items() if pip.get(key) and name not in os.environ}

    def for_pip(self) -> dict[str, str]:
        """A new environment's pip would not read the settings of the base environment."""
        return {f"PIP_{key.upper().replace('-', '_')}": value for key, value in self.choices.items() if key.islower()}


def _pip_settings() -> dict[str, str]:
    """By the names of pip's options. pip itself reads its files."""
    listed = ""
    for pip in [sys.executable, "-I", "-m", "pip"], [shutil.which("pip3") or "pip"]:
        try:
            command = [*pip, "config", "list"]
            listed = subprocess.check_output(
                command, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True, timeout=SECONDS
            )
            break
        except (OSError, subprocess.SubprocessError):
            continue
    settings = {}
    for section in "global", "install":
        for key, value in re.findall(rf"^{section}\.([\w-]+)=(['\"].*['\"])$", listed, re.MULTILINE):
            settings[key] = ast.literal_eval(value)
    for name, value in os.environ.items():
        if name.startswith("PIP_") and value:
            settings[name.removeprefix("PIP_").lower().replace("_", "-")] = value
    return settings
