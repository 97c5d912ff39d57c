"""Implements `pace="own"`: draws the numbers of batches, and moves the position and the schedules.

Begin with `own_pace`.
"""
