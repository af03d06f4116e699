"""Imports the Python client from the given folder and prints its public names, one per line."""

import importlib
import inspect
import re
import sys
from collections.abc import Iterator


def parameters(path: str, function: object) -> Iterator[str]:
    if not inspect.isfunction(function):
        return
    declared = [parameter for parameter in inspect.signature(function).parameters.values() if parameter.name not in ("self", "cls")]
    if any(parameter.name.startswith("_") for parameter in declared):
        return  # Only the package can call it.
    for position, parameter in enumerate(declared, 1):
        if parameter.kind in (parameter.POSITIONAL_ONLY, parameter.POSITIONAL_OR_KEYWORD):
            yield f"{path} argument {position} {parameter.name}"
        elif parameter.kind is parameter.KEYWORD_ONLY:
            yield f"{path} keyword {parameter.name}"


def members(path: str, exported: type) -> Iterator[str]:
    yield from parameters(path, inspect.getattr_static(exported, "__init__"))
    for base in (base for base in exported.__mro__ if base.__module__.split(".")[0] == "quorate"):
        attributes = re.findall(r"\bself\.(\w+)", inspect.getsource(base))
        for name in {*vars(base), *inspect.get_annotations(base), *attributes}:
            if not name.startswith("_") or name in ("__enter__", "__exit__", "__iter__"):
                yield f"{path}.{name}"
                yield from parameters(f"{path}.{name}", None if name.startswith("_") else getattr(exported, name, None))


def exports(package: str) -> Iterator[str]:
    module = importlib.import_module(package)
    for name in module.__all__:
        exported = getattr(module, name)
        yield name
        if inspect.ismodule(exported):
            yield from (f"{name}.{member}" for member, value in vars(exported).items() if getattr(value, "__module__", None) == exported.__name__)
        else:
            yield from members(name, exported) if inspect.isclass(exported) else parameters(name, exported)


if __name__ == "__main__":
    sys.path.insert(0, sys.argv[1])
    sys.stdout.write("\n".join(sorted(set(exports("quorate")))))
