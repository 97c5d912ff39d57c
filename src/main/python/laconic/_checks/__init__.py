"""Refuses a script that would train a wrong model, or warns of it. Begin with `script_checks`."""
