"""Runs a script's own training loop, for `laconic.sync` and `laconic.steps`. Begin with `loop`."""
