"""Connects Hugging Face, Lightning and Accelerate to a run, for `laconic.prepare`. Begin with `trainer_loop`."""
