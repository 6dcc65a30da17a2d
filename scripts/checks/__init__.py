"""What ./dev test, unit and release run, in the checkout's root. Start with runner.py, unit.py or release.py."""
