"""Says what scripts may import from the package in a folder, and how they may call it. Nothing of it is run."""

import ast
import pathlib
import sys


def call(name, function, bound):
    a = function.args
    places = [*a.posonlyargs, *a.args][1 if bound else 0 :]
    needed = [each.arg for each in places[: len(places) - len(a.defaults)]]
    needed += [each.arg for each, default in zip(a.kwonlyargs, a.kw_defaults) if default is None]
    yield f"{name} needs [{', '.join(needed)}]"
    for place, each in enumerate(places, 1):
        yield f"{name} parameter {place} {each.arg}"
    for each in [*places, *a.kwonlyargs]:
        yield f"{name} {each.arg}="
    if a.vararg:
        yield f"{name} any more"
    if a.kwarg:
        yield f"{name} any names"


def members(module, exported):
    for each in module.body:
        if getattr(each, "name", None) not in exported:
            continue
        name = f"laconic.{each.name}"
        yield name
        if isinstance(each, ast.FunctionDef) and not any(ast.unparse(d) == "overload" for d in each.decorator_list):
            yield from call(name, each, False)
        elif isinstance(each, ast.ClassDef):
            for base in each.bases:
                yield f"{name} is {ast.unparse(base)}"
            for node in ast.walk(each):
                if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store) and node.attr[0] != "_":
                    yield f"{name}.{node.attr}"
            for member in each.body:
                if isinstance(member, ast.FunctionDef) and (member.name == "__init__" or member.name[0] != "_"):
                    path = f"{name}.{member.name}"
                    yield path
                    if not any("property" in ast.unparse(d) for d in member.decorator_list):
                        yield from call(path, member, True)


package = pathlib.Path(sys.argv[1])
trees = {file.stem: ast.parse(file.read_text(encoding="utf-8")) for file in sorted(package.glob("*.py"))}
exported = next(
    ast.literal_eval(each.value)
    for each in trees["__init__"].body
    if isinstance(each, ast.Assign) and ast.unparse(each.targets[0]) == "__all__"
)
# The module that defines each name. Other modules may have internal functions of the same name.
homes = {
    alias.name: each.module.rpartition(".")[2]
    for each in ast.walk(trees["__init__"])
    if isinstance(each, ast.ImportFrom) and each.module
    for alias in each.names
}
homes.update({each.name: "__init__" for each in trees["__init__"].body if hasattr(each, "name")})
print("\n".join(line for name in exported if name in homes for line in members(trees[homes[name]], [name])))
