"""The connections of a process: the socket to the JVM, the handshake, and the other processes of its worker."""
