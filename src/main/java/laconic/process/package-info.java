/**
 * Models that live in processes of their own: a user's script, in Python or anything else, that answers questions about
 * its model. Begin with {@link laconic.process.ModelProcess}; the other end is in {@code src/main/python}.
 *
 * <p>The channel is a Unix socket with a line of JSON each way, one question at a time. Vectors lie as float32 in a
 * file that both ends map (x, then the answer, then the state) and that is unlinked as soon as both have it open.
 *
 * <pre>
 * begin {protocol, seed, workers, split, steps, vectors, alpha}
 *                               → {dimension, layers: [{name, shape}], rows, test, state, digest, software, memory, loop,
 *                                  ends, range}
 * share {threads}               → {}; from now on the process computes with so many threads at most
 * gradient {worker, round}      → {loss, rows}; the answer is the gradient at x
 * steps {worker, round, count}  → {loss, rows, …}; the answer is x − x′, where count steps lead from x to x′
 * look {part, worker, rows}     → {loss, …, rows}; whatever the process measures at x
 * export {path}                 → {}; a model file of x
 * </pre>
 *
 * A question's name is its field {@code do}. {@code alpha} is there for {@code split = dirichlet} only. {@code memory} is in bytes, and may
 * be absent. {@code loss} is absent where no row of the batch has a target that counts. Before an answer there may be lines
 * {@code {progress: true}}. In its place there may be {@code {error: a sentence}}, after which the process ends. At the end of the channel
 * it ends, too.
 *
 * <p>A process that <b>serves</b> a model takes the steps that it is asked for. <b>Its answer depends on its question alone</b>. So several
 * may answer for the same workers, and one that was lost is replaced and the new one asked the same.
 *
 * <p>A process with a <b>training loop</b> ({@code loop} is true) is one worker's; begin with {@link laconic.process.TrainingLoop}. {@code ends}
 * says whether its script ends the run. {@code steps} also tells it whether it is {@code returning}, whether workers are
 * {@code sampled}, and the run's {@code first} round. After its last step it answers {@code {left: 1}}. Its error has an exit {@code code}, and it then stays to write the
 * model. A line with the field {@code bytes} is followed by that many bytes: for {@code look}, {@code export} and {@code end} the mean of the
 * workers' buffers. It gets four more questions, and may say more before an answer:
 *
 * <pre>
 * keep {}                       → {}; it saves its state beside a checkpoint of the run
 * state {bytes}                 → {bytes}; what another worker has asked for
 * end {}                        → {}; the run is over, and x is its model
 * start {}                      → {}; it writes its parameters before any training
 *
 * {progress, copy: "read", range}, {progress, copy: "rounded", range}, {progress, copy: "write", range}
 * {progress, steps, trained, waited, samples, tokens, loss}; of the round, as far as they are known
 *     {…, step, epoch, done, validation_loss}; in the same line or alone: where the loop is
 * {progress, ask: "stop"}; each loop's next {@code steps} says {@code stop}
 * {progress, understood: a sentence}, {progress, warning: a sentence}
 * {progress, publish: key, bytes}, {progress, publish: "buffers", round, bytes}
 * {progress, ask: "gather", key, round}, {progress, ask: "mean", round}, {progress, ask: "state", worker, bytes}
 * </pre>
 *
 * A loop that has said a {@code range} length maps two ranges in place of the vectors; range k has the place k mod 2. With {@code copy} it
 * has a range of x put there, says to what its parameters have rounded that range, or gives its parameters after the steps. The reply to
 * each is an empty object. A loop without {@code range}, as that of release 467f363, maps whole vectors.
 *
 * <p>With a {@link laconic.process.MergeVector}, {@code steps} names its file as {@code vector}. It also has the {@code delay}, perhaps how
 * many steps the loop may be {@code ahead}, whether the vector holds a change to {@code merge}, and whether the model keeps the
 * {@code residual}. The loop writes its parameters there. On a cluster {@code steps} names the {@code folder} for the loop's states, and says
 * {@code keep} if the worker has written a checkpoint of this round.
 *
 * <p>The reply to {@code ask} is a line without {@code do}. Questions for its {@code state} may come before it.
 */
package laconic.process;
