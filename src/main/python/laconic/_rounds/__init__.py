"""A worker's state, its rounds with the JVM, and its meetings with the other workers. Begin with `worker_state`."""
