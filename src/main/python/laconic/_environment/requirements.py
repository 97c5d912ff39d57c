"""Hands a requirements file to an installer. Only the lines for Laconic and for the project itself are taken out."""

from __future__ import annotations

import codecs
import os
import re
import tempfile
from collections.abc import Callable
from pathlib import Path
from urllib.parse import unquote

from . import Refusal

REFERENCE = re.compile(r"(-[rcf]|--requirement|--constraint|--find-links)[\s=]*(.+)")
FOLDER = re.compile(
    r"(?:(?:-e|--editable)[\s=]*|[\w.-]+\s*(\[[^]]*\])?\s*@\s*)?['\"]?(file:[^\[;#'\"]+?|[./$][^\[;#'\"]*?)"
    r"(\[[^]]*\])?['\"]?(?:[#;].*|\s+[;-].*)?"
)
LACONIC = re.compile(
    r"(?:^|[#&]egg=)laconic(?:[-_.]+training)?(?![\w./-])|(?:^|/)laconic(?:_training)?-\d[^/]*\.(?:whl|tar\.gz)",
    re.IGNORECASE,
)
TORCH_EXTRA = re.compile(r"""(?:^|['"])laconic[\w.-]*\s*\[[^]]*\btorch\b""", re.IGNORECASE | re.MULTILINE)


class Requirements:
    """A requirements file, and those that it includes. A file that is not there has no lines."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.lines: list[str] = []
        self.links: list[Path] = []
        """The folders of `--find-links`."""
        self._files: dict[Path, list[str]] = {}
        if file.is_file():
            self._read(file)

    def has(self, pattern: str) -> bool:
        return any(re.match(pattern, line) for line in self.lines)

    def folders(self) -> list[tuple[Path, list[str]]]:
        """The local packages, each with its extras."""
        return [folder for line in self.lines if (folder := self._folder(line))]

    def for_packages(self, scratch: Path) -> Path:
        def edit(line: str) -> str:
            folder = self._folder(line)
            if LACONIC.search(line) or folder and self.file.is_relative_to(folder[0]):
                return ""
            return re.sub(r"^(-e|--editable)[\s=]*(?=\w+\+)", "", line)  # uv has no editable checkouts.

        return self._edited(edit, scratch)

    def for_options(self, scratch: Path) -> Path:
        """Without any package."""

        def edit(line: str) -> str:
            return line if re.match(r"-(?!e|-editable|-require-hashes)", line) else ""

        return self._edited(edit, scratch)

    def _read(self, file: Path) -> None:
        self._files[file] = _lines(file)
        for line in self._files[file]:
            self.lines.append(line)
            match _reference(line, file):
                case ("-f", path):
                    self.links.append(path if path.exists() else self.file.parent / os.path.relpath(path, file.parent))
                case (_, path) if not path.is_file():
                    raise Refusal(f"{file} includes {path}, which is no file")
                case (_, path) if path not in self._files:
                    self._read(path)

    def _folder(self, line: str) -> tuple[Path, list[str]] | None:
        found = FOLDER.fullmatch(line)
        path = found and local_path(found[2], self.file.parent)
        if not found or not path or not os.path.isdir(path):
            return None
        return path, re.findall(r"[\w.-]+", found[1] or found[3] or "")

    def _edited(self, edit: Callable[[str], str], scratch: Path) -> Path:
        """The file itself if the edit changes nothing, and else a copy, which includes further copies."""
        if all(edit(line) == line for line in self.lines):
            return self.file
        folder = Path(tempfile.mkdtemp(dir=scratch))
        copies: dict[tuple[Path, bool], Path] = {}

        def copy(file: Path, are_constraints: bool) -> Path:
            target = copies[file, are_constraints] = folder / f"{len(copies)}-{file.stem}.txt"
            lines = []
            for line in self._files[file]:
                match _reference(line, file):
                    case ("-f", path):
                        lines.append(f"-f {path.as_uri()}" if path.exists() else line)
                    case (option, path):
                        included = path, are_constraints or option == "-c"
                        if included not in copies:
                            lines.append(f"{option} {copy(*included).as_uri()}")
                    case _ if not LACONIC.search(line):
                        lines.append(line if are_constraints else edit(line))
            target.write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
            return target

        return copy(self.file, are_constraints=False)


def local_path(word: str, folder: Path) -> Path | None:
    """What a path or a `file:` URL names. None for another URL."""
    word = os.path.expandvars(word.strip("\"'"))
    if word.startswith("file:"):
        word = unquote(re.sub(r"^file:(//(localhost)?)?", "", word))
    return None if "://" in word else Path(os.path.realpath(folder / os.path.expanduser(word)))


def _reference(line: str, file: Path) -> tuple[str, Path] | None:
    """For `--constraint limits.txt`: `-c`, and that file."""
    found = REFERENCE.fullmatch(line)
    path = found and local_path(found[2], file.parent)
    return (f"-{found[1].lstrip('-')[0]}", path) if found and path else None


def _lines(file: Path) -> list[str]:
    """Continued after a backslash, and without comments."""
    content = file.read_bytes()
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))  # as PowerShell writes
    text = content.decode("utf-16" if is_wide else "utf-8-sig", errors="replace")
    uncommented = "\n".join(re.sub(r"(^|\s+)#.*", "", line) for line in text.splitlines())
    return [line.strip() for line in uncommented.replace("\\\n", "").splitlines() if line.strip()]
