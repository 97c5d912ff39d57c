/**
 * The training methods: one file for each paper, with the algorithm in the paper's order. This is DIANA:
 *
 * <pre>{@code
 * record Diana(Optimiser optimiser, Stream x, Stream h) implements ServerMethod {
 *
 *     public List<Stream> streams() {
 *         return List.of(x, h);
 *     }
 *
 *     public WorkerHalf worker(int worker, WorkerEnds ends) {
 *         Reader x = ends.down(this.x);
 *         Memory h = new Memory(ends, this.h);
 *         return (t, oracle) -> h.send(t, x.now(), oracle);    // c_i = Q(∇f_i(x) − h_i), h_i ← h_i + α c_i
 *     }
 *
 *     public ServerHalf server(ServerEnds ends) {
 *         Model model = new Model(ends, x);
 *         Descent descent = new Descent(ends, model.x(), optimiser);
 *         double[] gHat = new double[x.width()];
 *         Memories memories = new Memories(ends, h, gHat);
 *         return ServerHalf.of(model::x, model::open, (t, responders) -> {
 *             memories.estimate(responders);                   // ĝ = mean_i (h_i + c_i)
 *             descent.step(t, gHat);                           // x ← x − γĝ
 *         });
 *     }
 * }
 * }</pre>
 *
 * <p>A vector that several nodes hold is a {@link laconic.replica.Stream}. Its factories set its writer, and how an increment changes it.
 * A vector of one worker is a {@link laconic.method.ServerMethod.WorkerEnds#local}, one of the server a {@link
 * laconic.method.ServerMethod.ServerEnds#vector}. A method stores nothing else between rounds. It uses no clocks, threads or random numbers
 * other than those of its ends. So it gives the same bits on every host, also if messages and processes are lost.
 *
 * <table>
 * <caption>Classes that methods share</caption>
 * <tr><th>at a worker</th><th>at the server</th><th>what travels</th></tr>
 * <tr><td>{@link laconic.method.Memory}</td><td>{@link laconic.method.Memories}</td><td>C(∇f_i − h_i)</td></tr>
 * <tr><td>{@link laconic.replica.Writer}</td><td>{@link laconic.method.Messages}</td><td>C(v_i)</td></tr>
 * <tr><td>{@link laconic.replica.Reader}</td><td>{@link laconic.method.Model}</td><td>C(x − x̂)</td></tr>
 * <tr><td>{@link laconic.method.DownMemory}</td><td>{@link laconic.method.Model}</td><td>C(x − H), with a memory H</td></tr>
 * <tr><td>{@link laconic.method.LocalDescent}</td><td>{@link laconic.method.Descent}</td><td>nothing; both compute steps</td></tr>
 * </table>
 *
 * <p>{@link laconic.method.ServerMethod} and, for methods without a server, {@link laconic.method.GossipMethod} list what methods may do. A
 * {@code MethodMaker} gives a method its name and keys in experiment files.
 */
package laconic.method;
