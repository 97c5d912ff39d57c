"""Runs a script's own training loop, for `laconic.sync` and `laconic.steps`: rounds, meetings and recovery. Begin with `loop`."""
