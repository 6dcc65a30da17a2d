"""What `bench/harm` runs."""
