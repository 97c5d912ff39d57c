"""What the system tests and the benchmarks share: hosts, their links, and the jobs that run on them."""
