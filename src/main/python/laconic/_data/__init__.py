"""Shares a loader's batches among the workers, and seeds the random number generators. Begin with `shard`."""
