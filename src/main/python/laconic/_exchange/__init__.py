"""Reports and merges a model's parameters, combines its buffers, and writes its file. Begin with `exchange`."""
