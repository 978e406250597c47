"""Processes, networks and meshes on this machine, for the scripts in tools/ and for tests/harness.

It needs only the standard library.
"""
