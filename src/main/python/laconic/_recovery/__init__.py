"""Saves a worker's state, restores it after a failure, and heals weights that are not finite. Begin with `recovery`."""
