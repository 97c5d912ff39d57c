"""The package's exception types: for wrong use, and for a data row that fails."""


class UsageError(ValueError):
    """The package was used wrongly. The message is one sentence that says what to change."""


class BadRowError(Exception):
    """One row of the data cannot be used. The cause is the error that the row raised."""
