"""Failovers on processes that have just started: `bench/cold`."""
