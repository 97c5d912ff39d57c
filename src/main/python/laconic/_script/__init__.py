"""Finds a script's model, optimizers and schedulers, and reads and loads their states. Begin with `saved_objects`."""
