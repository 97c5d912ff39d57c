/**
 * Runs a user's script, in Python or another language, as a separate process that computes gradients, local steps and evaluations. Begin
 * with {@link laconic.script.process.ModelProcess}; the other end is in {@code src/main/python}.
 *
 * <p>The channel is a Unix socket that carries one request at a time, with a line of JSON each way. Vectors are float32 in a file that both
 * ends map: x, then the result, then the state. The file is unlinked as soon as both have it open.
 *
 * <pre>
 * begin {protocol, seed, workers, split, steps, vectors, alpha}
 *                               → {dimension, layers: [{name, shape}], rows, test, state, digest, software, memory, loop,
 *                                  ends, evaluates, range, loop_protocol, float64, device, device_id}
 * share {threads}               → {}; limits the process's compute threads
 * gradient {worker, round}      → {loss, rows}; the result is the gradient at x
 * steps {worker, round, count}  → {loss, rows, …}; the result is x − x′, where count steps lead from x to x′
 * look {part, worker, rows}     → {loss, …, rows}; evaluates the model at x
 * export {path}                 → {}; writes x to a model file
 * </pre>
 *
 * The field {@code do} names the request. {@code alpha} is sent only for {@code split = dirichlet}. {@code memory} is in bytes, and
 * optional, as are the fields of a {@link laconic.node.event.Devices.Device}.
 * {@code loss} is absent if no row of the batch has a target that counts. Lines {@code {progress: true}} may precede a reply. The
 * reply may be {@code {error: a sentence}}, after which the process exits. It also exits when the channel closes.
 *
 * <p>A process that <b>serves</b> a model computes what is requested. <b>Its reply depends only on the request</b>. So several processes
 * may serve the same workers, and a lost process's request is retried on its replacement.
 *
 * <p>A process with a <b>training loop</b> ({@code loop} is true) belongs to one worker; begin with {@link laconic.script.process.TrainingLoop}.
 * {@code ends} is whether its script ends the run, and {@code batches} whether its rounds count batches. {@code steps} also carries whether the loop is {@code returning}, whether workers are
 * {@code sampled}, whether rounds have a {@code deadline}, and the run's {@code first} round.
 * After its last step the loop replies {@code {left: 1}}. Its errors have an exit
 * {@code code}, and it then stays alive to write the model. A line with the field {@code bytes} is followed by that many bytes: for
 * {@code look}, {@code export} and {@code end}, the mean of the workers' buffers. A loop has more requests, and more progress lines:
 *
 * <pre>
 * widen {}                      → {}; only after a begin that sets float64: all vectors of the loop are float64
 * keep {last}                   → {}; the loop saves its state beside a checkpoint of the run; last: the round of the final one
 * stop {round}                  → {}; the rounds stand still, and the loop saves its state beside the model of that round
 * flush {}                      → {}; the loop replies when its last save is on the disk
 * state {bytes}                 → {bytes}; the state that another worker has requested
 * prepare {worker, round}       → {restart}; a returning loop reads its state and copies moments, before its next steps
 * end {result, path}            → {}; the run is over, and x is its model; result: names that, if the machine keeps a copy; path: for its file
 *     {…, stays}: the JVM answers {@code copy} until the script exits
 * export {path, optional}       → {}; a large model has shards beside the path; an optional export writes nothing if the disk is full
 * start {}                      → {}; the loop writes its parameters before any training
 *
 * {progress, copy: "read", range}, {progress, copy: "write", range}
 * {progress, steps, trained, waited, copied, held, samples, tokens, loss}; the round's figures, as far as known
 *     {…, evaluates}: 1 when an evaluation has lasted for seconds, and 0 after it
 *     {…, step, epoch, done, validation_loss}; in the same line or alone: the loop's position
 * {progress, validated: step, loss}; a trainer's evaluation, also after the reply to {@code end}
 * {progress, unsaved: a sentence}; the script cannot write this machine's copy of the result
 * {progress, ask: "stop"}; each loop's next {@code steps} sets {@code stop}
 * {progress, kept: round, kept_step}; the state beside a checkpoint is on the disk
 * {progress, refuses_run}; the refusal that follows ends the run, also if this worker has returned
 * {progress, early: a clause}; where and why the script ends before its last step
 * {progress, tally: a {@link laconic.node.event.Tally}}; the script has ended
 * {progress, skips: a list of {@link laconic.node.event.RunEvent.Skipped}}; answers the position {@code lost_at} of a {@code steps}
 * {progress, ask: "values", key, round}; as "gather", but each caller gets the present values
 * {progress, ask: "begin gather", key, round}, {progress, ask: "fetched", wait}; a brief gather in the background, and its result or null
 * {progress, understood: a sentence}, {progress, remark: a sentence}, {progress, warning: a sentence}
 * {progress, publish: key, brief, bytes}, {progress, publish: "buffers", round, bytes}
 * {progress, ask: "gather", key, brief, round}, {progress, ask: "mean", round}, {progress, ask: "state", worker, bytes}
 * {progress, ask: "moments", worker, bytes}; the other worker's {@link laconic.script.channel.SideChannel} replies
 * {progress, ask: "post moments", site, weights, round, bytes}, {progress, ask: "common moments", wait}; see {@link laconic.script.worker.Peers}
 * {progress, departed}; after a {@code steps} that sets {@code depart}: the loop has reported all its steps, and takes no more
 * </pre>
 *
 * A loop that listens at the socket {@code side}, beside the file {@code vectors}, sets {@code side} in its reply to {@code begin}. The
 * socket {@code deals} is a {@link laconic.script.channel.DealChannel}. The field {@code deals} says that the loop has its own pace.
 *
 * <p>The JVM itself sends {@code state} with {@code {tensors: round}} if it needs buffers that the loop has not published; see
 * {@link laconic.script.worker.BufferMean}.
 *
 * <p>A loop maps two ranges of its {@code range} length instead of whole vectors; range k uses slot k mod 2. With {@code copy} it requests a
 * range of x, or delivers a range of its first parameters. Each reply is an empty object.
 *
 * <p>A loop reports through its {@link laconic.script.process.LoopVector}. {@code steps} names that file as
 * {@code vector}. If {@code merge} is set, the loop first adds the spans {@code changed} to its model, and else it loads x. With
 * {@code at_start} x is the initial model, so the process that has sent it need not load it. After the steps
 * it writes the spans {@code report}. Further fields are the {@code delay}, the number of {@code fragments}, the {@code effective}
 * workers, and whether the {@code residual} stays in the model. With {@code lead} 1 a report may travel only in the next round.
 * On a cluster {@code steps} names the {@code folder} for the loop's
 * states, and sets {@code keep} if the worker has written a checkpoint of this round.
 *
 * <p>A loop whose {@code device} is a CUDA device gets a merge's signs as {@code bits: {path, batches}}, and {@code changed} has only the
 * other spans. A batch is {@code {at, rows, layers: [[rate, planes]], masks, spans, products: [[from, to, index, columns, rank]]}}; see
 * {@link laconic.script.vector.BitsFile}.
 *
 * <p>A loop that calls {@code optimizer.step(closure)} has {@code closure_rate} in its reply to {@code begin}: its learning rate. In a run
 * without local steps, {@code steps} sets {@code gradients}, and the loop reports one step's gradient at x. With {@code rate} it multiplies
 * that gradient by its present learning rate, divided by that number. With {@code again} the loop takes no step, and reports the gradient
 * of the last step's batch at another x.
 *
 * <p>The request {@code stop} names the {@code round} of a checkpoint that was written while the rounds stood still. The loop sends
 * {@code kept} before its reply, unless an earlier state fits that checkpoint better.
 *
 * <p>The reply to {@code ask} is a line without {@code do}. {@code state} requests may precede it.
 */
package laconic.script.process;
