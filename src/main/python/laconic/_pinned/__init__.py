"""Makes Python read the code and settings with which the run began, whatever is on the disk by now.

The JVM has made the copies (`PinnedCode` in the Java sources). Every file keeps its real path, so a path beside
`__file__` still leads to this machine's data. Read `copies.py` first.

This package needs only the standard library, because each Python process that the script starts loads it.
"""
