"""Fills a new virtual environment: with the project's dependencies, the project itself, and NumPy."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

from .inputs import Inputs, installed_in
from .installers import BUILD_FOLDER, Failure, Installer, Pip, Uv, site_of, write_metadata
from .project import Project
from .requirements import LACONIC, TORCH_EXTRA, local_path
from .settings import Settings

ABOUT_A_BUILD = re.compile(r"\b(build|editable|metadata|subprocess|laconic)", re.IGNORECASE)


def install(project: Project, settings: Settings, inputs: Inputs, folder: Path) -> str:
    """Returns what each user of the environment should be told, or nothing."""
    has_uv = project.needs_uv or shutil.which("uv")
    extras = f", with the extras {', '.join(project.extras)}" if project.extras else ""
    print(f"installing the packages of {project.files()}{extras} into {folder}, by {'uv' if has_uv else 'pip'}")
    if any(map(LACONIC.search, _listed(project))):
        print("the requirement of Laconic is left out: scripts get the package of this Laconic")
    installer = Uv(project, settings, folder) if has_uv else Pip(project, settings, folder)
    if isinstance(installer, Pip):
        installer.forget(inputs.source_archives())
    try:
        notice = _install_project(project, installer)
        # NumPy comes apart from the others, because among requirements with hashes it would need one too.
        if not any(each.name.lower() == "numpy" for each in installed_in(site_of(folder))):
            options = project.requirements.for_options(installer.scratch)
            installer.install(["numpy", *(["-r", str(options)] if project.has_requirements else [])])
        return notice
    finally:
        _remove_builds(project, folder)
        shutil.rmtree(installer.scratch, ignore_errors=True)


def _install_project(project: Project, installer: Installer) -> str:
    """A project that runs may not build: its README has not travelled, or its version comes from git."""
    package, reason = project.package, ""
    if project.installs_itself and package.can_be_built:
        try:
            _install_packages(project, installer, with_project=True)
            return ""
        except Failure as failure:
            has_dependencies = package.lists_dependencies or project.has_requirements or project.is_locked
            if not has_dependencies or not any(map(ABOUT_A_BUILD.search, failure.errors)):
                raise
            reason = f" ({failure.errors[-1]})"
            print("trying again without a build of the project itself")
    _install_packages(project, installer, with_project=False)
    if not project.installs_itself:
        return ""
    site, sources = site_of(installer.folder), package.root / "src"
    modules = sources if sources.is_dir() and not (sources / "__init__.py").exists() else package.root
    (site / "project.pth").write_bytes(bytes(modules) + b"\n")
    if "name" in package.metadata:
        write_metadata(site, str(package.metadata["name"]), str(package.metadata.get("version", "0")))
    unknown = "" if package.lists_dependencies else ", and its own dependencies must be in requirements.txt"
    return f"the project itself is not built{reason}: scripts import it from {modules}{unknown}"


def _install_packages(project: Project, installer: Installer, with_project: bool) -> None:
    """The project is always editable, so that its modules come from its folder."""
    package, arguments = project.package, []
    lines = ["torch>=2.11"] if TORCH_EXTRA.search("\n".join([*_listed(project), package.setup_text()])) else []
    if isinstance(installer, Uv) and project.is_locked:
        installer.sync(with_project)
    elif with_project:
        extras = f"[{','.join(project.extras)}]" if project.extras else ""
        arguments += ["-e", f"{package.root}{extras}"]
    elif project.reads_package and package.lists_dependencies and project.needs_uv:
        arguments += ["-r", str(package.file), *(f"--extra={each}" for each in project.extras)]
    elif project.reads_package:
        lines += (each for each in package.dependencies(project.extras) if not LACONIC.search(each))
    if project.reads_package and not project.is_locked:
        groups = package.uv.get("default-groups", ())
        arguments += (f"--group={each}" for each in (package.table("dependency-groups") if groups == "all" else groups))
    if lines:
        arguments += ["-r", str(installer.write("dependencies.txt", lines))]
    if project.has_requirements:
        arguments += ["-r", str(project.requirements.for_packages(installer.scratch))]
    if arguments and isinstance(installer, Uv) and project.is_locked:
        installer.add(arguments)
    elif arguments:
        installer.install(arguments)


def _listed(project: Project) -> list[str]:
    return project.requirements.lines + (project.package.dependencies(project.extras) if project.reads_package else [])


def _remove_builds(project: Project, folder: Path) -> None:
    origins = [json.loads(each.read_text("direct_url.json") or "{}") for each in installed_in(site_of(folder))]
    built = [local_path(each["url"], project.root) for each in origins if "dir_info" in each]
    for root in filter(None, [project.package.root, *built, *(each for each, _ in project.requirements.folders())]):
        shutil.rmtree(root / f"{BUILD_FOLDER}{folder.name}", ignore_errors=True)
