"""Computes gradients of a served model or function, for `laconic.serve`. Begin with `answers`."""
