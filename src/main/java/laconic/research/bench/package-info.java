/** The benchmarks of {@code laconic bench}, one class each. Each measures a limit or a baseline in the same run. */
package laconic.research.bench;
