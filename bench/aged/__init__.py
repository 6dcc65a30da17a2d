"""An old and large cluster, beside a new one: `bench/years`."""
