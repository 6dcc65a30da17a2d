"""The runner of ./dev test and the API comparison. Start with runner.py or api.py; both run in the checkout's root."""
