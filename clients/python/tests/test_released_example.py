"""The example backend of the last release, unchanged, with this client."""

import os
import subprocess
import sys

from consortium import REPOSITORY
from sandbox import running_sandbox


def test_it_lends_reports_and_enforces() -> None:
    with running_sandbox() as sandbox:
        settings = {"PYTHON": sys.executable, "INTERLOCK_NODE": sandbox.address, "INTERLOCK_TOKEN": sandbox.token}
        script = REPOSITORY / "tests/released/bec0c64f/clients/example"
        subprocess.run([script, "python"], env={**os.environ, **settings}, check=True)
