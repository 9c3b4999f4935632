"""
Makes the messages of the API from the proto files, into the wheel; the repository has none of them.

The wheel gets the files' descriptors and their types. Code made by protoc would demand a protobuf at least as new as
protoc itself, and would clash with other messages of the same names in the caller's program.
"""

import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import grpc_tools  # type: ignore[import-untyped]
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

MODULE = '''"""Made from {file}."""

from interlock_client._messages import of_file

globals().update(of_file("{file}"))
'''


def generate(protos: Path, target: Path) -> None:
    """Writes the package of the messages of `protos` to `target`."""
    files = sorted(file.relative_to(protos).as_posix() for file in protos.glob("interlock/v1/*.proto"))
    target.mkdir(parents=True, exist_ok=True)
    command = [
        f"--proto_path={protos}",
        f"--proto_path={Path(grpc_tools.__file__).parent / '_proto'}",
        f"--descriptor_set_out={target / 'descriptors.binpb'}",
        "--include_imports",
        f"--pyi_out={target}",
        *files,
    ]
    subprocess.run([sys.executable, "-m", "grpc_tools.protoc", *command], check=True)  # noqa: S603
    (target / "__init__.py").write_text('"""The messages of the API."""\n')
    for file in files:
        name = Path(file).stem + "_pb2"
        types = (target / "interlock/v1" / f"{name}.pyi").read_text()
        types = re.sub(r"^from interlock\.v1 import", "from interlock_client.v1 import", types, flags=re.M)
        (target / f"{name}.pyi").write_text(types)
        (target / f"{name}.py").write_text(MODULE.format(file=file))
    shutil.rmtree(target / "interlock")


class MessagesHook(BuildHookInterface):  # type: ignore[type-arg]
    """Adds the messages to the wheel, and the proto files to the source distribution."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Runs before each build."""
        root = Path(self.root)
        # In the repository they are two levels up, in a source distribution beside this file.
        protos = next(path for path in (root / "proto", root.parents[1] / "proto") if path.is_dir())
        if self.target_name == "sdist":
            build_data["force_include"][str(protos / "interlock" / "v1")] = "proto/interlock/v1"
        elif version == "editable":
            generate(protos, root / "src" / "interlock_client" / "v1")
        else:
            self.scratch = tempfile.TemporaryDirectory()
            messages = Path(self.scratch.name) / "v1"
            generate(protos, messages)
            build_data["force_include"][str(messages)] = "interlock_client/v1"
