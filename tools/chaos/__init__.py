"""Faults of networks and of workers, for network.sh, workers.sh and tools/compare.py."""
