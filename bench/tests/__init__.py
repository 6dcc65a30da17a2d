"""Unit tests that need no servers and no root."""
