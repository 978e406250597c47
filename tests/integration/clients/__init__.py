"""The drivers and the parts of clients_test.py."""
