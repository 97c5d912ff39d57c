"""A seeded search over what a user does with two machines. One seed is one history."""
