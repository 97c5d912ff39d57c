"""Training scripts. A job copies them to its machines, so they import task.py and witness.py by plain names."""
