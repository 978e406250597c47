"""Faults of networks, for network.sh and tools/compare.py."""
