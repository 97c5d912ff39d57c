"""The errors that this package raises of its own."""


class UsageError(ValueError):
    """Something that was given to this package does not do; the message is one sentence that says what does."""


class BadRowError(Exception):
    """One row of the data cannot be used; the cause is the error that it gave."""
