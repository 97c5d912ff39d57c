package laconic.job.training;

import java.io.PrintWriter;

/** Where a command prints, and what it shows of a run. */
public record Console(PrintWriter out, PrintWriter err, ShowOptions options) {}
