"""The logger of this package."""

from __future__ import annotations

import logging
from typing import Any, cast


class _Log:
    """Asks for the logger only at its use, because dictConfig() disables each logger that exists by then."""

    def __getattr__(self, name: str) -> Any:
        return getattr(logging.getLogger("bellwether"), name)


log = cast(logging.Logger, _Log())
