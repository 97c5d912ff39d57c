'use strict';
// The live page: asks /live.json once a second, and in a run by token also /job.json. Texts go in as text, never as HTML.

const byId = id => document.getElementById(id);
const state = { y: null, chosen: false, x: 'round', picked: null, layout: null, layoutOf: '', logarithmic: new Set(),
  pressed: false };
const X_AXES = ['round', 'step', 'time_s', 'bits'];
// The traffic besides the training says nothing of a run's progress.
const NOT_PLOTTED = [...X_AXES, 'other_bytes'];
const known = value => value !== null && value !== undefined;
const percent = share => known(share) ? `${Math.round(100 * share)} %` : '–';
const counted = (count, noun) => `${number(count, 9)} ${noun}${count === 1 ? '' : 's'}`;
const nameOf = key => key === 'round' ? 'rounds' : key === 'time_s' ? 'time' : key.replaceAll('_', ' ');

function number(value, digits = 4) {
  if (value === null || value === undefined) return '–';
  if (value === 0) return '0';
  const size = Math.abs(value);
  if (size >= 1e-3 && size < 1e7) return String(Number(value.toPrecision(digits))).replace('-', '−');
  return value.toExponential(Math.min(3, digits - 1)).replace(/\.?0*e/, 'e').replace('e-', 'e−').replace('e+', 'e');
}

function quantity(value, unit) {
  if (value === null || value === undefined || value < 0) return '–';
  const power = value < 1 ? 0 : Math.min(6, Math.floor(Math.log10(value * 1.00001) / 3));
  return `${number(value / 1000 ** power)} ${['', 'k', 'M', 'G', 'T', 'P', 'E'][power]}${unit}`.trim();
}

// Whole percentages that add up, by the rule of Percentages.java. `shares` has pairs of a name and a share or null.
function percentages(shares) {
  const parts = shares.map(([name, share]) => ({ name, share, whole: Math.floor(100 * share) }));
  const given = parts.filter(({ share }) => known(share)), rest = part => 100 * part.share - part.whole;
  given.toSorted((a, b) => rest(b) - rest(a) || (a.name < b.name ? -1 : 1))
      .slice(0, Math.round(given.reduce((sum, part) => sum + rest(part), 0))).forEach(part => part.whole++);
  return parts.map(({ share, whole }) => known(share) ? `${whole} %` : '–');
}

// As in the terminal: a worker's number, with the name of its site or machine.
const withName = (worker, name) => worker + (name ? ` (${name})` : '');

function duration(seconds) {
  if (seconds === null || seconds === undefined) return '–';
  if (seconds < 100) return `${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  return whole < 3600 ? `${Math.floor(whole / 60)} min ${whole % 60} s`
      : `${Math.floor(whole / 3600)} h ${Math.floor(whole % 3600 / 60)} min`;
}

function stops({ criterion, at }) {
  const value = { gap: () => `gap ${number(at, 3)}`, rounds: () => counted(at, 'round'), seconds: () => duration(at) }[criterion];
  return value ? value() : quantity(at, 'bit') + { 'up-bits': ' up', 'down-bits': ' down', 'total-bits': '' }[criterion];
}

// The numbers of laconic.log, each with a name that is not taken. The logged loss is the training loss, which has its own place.
function loggedNumbers(run, taken) {
  return Object.entries(run.logged).filter(([name]) => name !== 'loss')
      .map(([name, curve]) => [taken.includes(name) ? `logged ${name}` : name, curve]);
}

// The tiles of training loops. `over` combines what the workers know of a number.
function loopTiles(run) {
  const over = (key, combine) => {
    const values = run.loops.workers.map(worker => worker[key]).filter(known);
    return values.length ? combine(values) : null;
  };
  const sum = values => values.reduce((a, b) => a + b), mean = values => sum(values) / values.length;
  const least = values => Math.min(...values);
  // Workers at their own pace do not wait for the slowest.
  const position = known(over('step_share', sum)) ? values => Math.max(...values) : least;
  const left = [run.loops.left, run.stop.left].filter(known);
  return [
    ['step', over('step', position), value => number(value, 9)],
    ['epoch', over('epoch', position), value => value.toFixed(2)],
    ['time left', run.active && left.length ? least(left) : null, duration],
    ['training loss', run.loops.train_loss ?? over('train_loss', mean), number],
    ['validation loss', run.validation_loss ?? over('validation_loss', mean), number],
    ['evaluated loss', run.loops.evaluated_loss, number],
    ['samples a second', over('samples_per_s', sum), value => quantity(value, '')],
    ['tokens a second', over('tokens_per_s', sum), value => quantity(value, '')],
    ['time spent training', over('train_share', mean), percent],
    ['fullest link, busy', over('link_busy_share', values => Math.max(...values)), percent],
    ['time', over('time_s', least), duration],
  ].filter(([, value]) => known(value)).map(([label, value, text]) => [label, text(value)]);
}

// A table has the column of GPUs only if one of its rows has a GPU. Returns what gives a row's cell, in a list of none or one.
function gpuColumn(header, rows) {
  const isShown = rows.some(row => row.gpus?.length), gib = bytes => (bytes / 2 ** 30).toFixed(1);
  const line = gpu => element('div', {}, `${gpu.name}, ${gib(gpu.used_bytes)} of ${gib(gpu.total_bytes)} GiB`);
  byId(header).hidden = !isShown;
  return ({ gpus }) => isShown ? [element('td', {}, ...(gpus.length ? gpus.map(line) : ['–']))] : [];
}

function workers({ findings, workers, paused = [] }, names) {
  byId('findings').replaceChildren(...findings.map(text => element('p', { class: 'finding' }, text)));
  const cell = (text, slow) => slow ? element('td', { class: 'slow' }, `slow: ${text}`) : element('td', {}, text);
  const measure = (value, scale, unit) => known(value) ? `${number(scale * value, 3)} ${unit}` : '–';
  const part = (kind, share) => {
    const bar = element('i', { class: kind });
    bar.style.width = `${100 * share}%`;
    return bar;
  };
  const gpus = gpuColumn('workers-gpu', state.job ? [] : workers); // A job has them in its table of machines.
  const shares = percentages(workers.map(each => [names[each.worker] ?? String(each.worker), each.step_share]));
  const rate = megabits => known(megabits) ? quantity(Number((1e6 * megabits).toPrecision(3)), 'bit/s') : '–';
  byId('workers').replaceChildren(...workers.map((worker, k) => element('tr', {},
      cell(withName(worker.worker, names[worker.worker])),
      cell(number(worker.step, 9) + (paused.includes(worker.worker) ? ' (paused)' : '')
          + (known(worker.step_share) && !state.job ? `, takes ${shares[k]}` : '')),
      cell(measure(worker.step_s, 1, 's'), worker.slow),
      cell(element('div', { class: 'bar' },
          part('train', worker.train_share), part('link', worker.link_wait_share), part('peers', worker.peer_wait_share))),
      cell(percent(worker.train_share)), cell(percent(worker.link_busy_share), worker.slow_link),
      cell(rate(worker.sent_mbit_per_s)), cell(measure(worker.round_trip_s, 1000, 'ms')), ...gpus(worker))));
}

// The nodes that have come, and those of them that are lost.
function attendance(run) {
  const came = run.states.filter((_, i) => !run.vacant.includes(i));
  return { came: came.length, dead: came.filter(s => s === 'dead').length };
}

function tiles(run) {
  const { came, dead } = attendance(run);
  const rows = run.loops ? loopTiles(run) : [['round', number(run.round, 9)], ['rounds a second', number(run.rounds_per_second, 3)]];
  if (run.active && run.stop.criterion) rows.push(['stops at', stops(run.stop)]);
  if (run.active && run.stop.criterion && !run.loops) rows.push(['left', duration(run.stop.left)]);
  if (!run.loops && known(run.loss)) rows.push(['loss', number(run.loss, 6)]);
  if (known(run.gap)) rows.push(['gap', number(run.gap, 3)]);
  if (known(run.accuracy)) rows.push(['accuracy', `${number(100 * run.accuracy)} %`]);
  if (known(run.consensus_distance)) rows.push(['consensus distance', number(run.consensus_distance, 3)]);
  if (known(run.spectral_gap)) rows.push(['spectral gap', number(run.spectral_gap, 3)]);
  if (!run.loops) {
    rows.push(['bits', quantity(run.bits, 'bit')], ['on the wire', quantity(run.wire_bytes, 'B')],
        ['repair', quantity(run.resync_bits, 'bit')], ['time', duration(run.time_s)]);
  }
  rows.push(run.gossip || run.loops ? [run.gossip ? 'live peers' : 'live workers', `${came - dead} of ${came}`]
      : ['answered', `${run.responders} of ${run.participants}`]);
  if (run.epoch) rows.push(['topology epoch', number(run.epoch)]);
  rows.push(...loggedNumbers(run, rows.map(([label]) => label)).map(([name, { value }]) => [name, number(value.at(-1))]));
  byId('tiles').replaceChildren(...rows.map(([label, text]) =>
      element('div', {}, element('dt', {}, label), element('dd', {}, text))));
}

function choice(options, selected, label, change) {
  return element('div', { class: 'choice', role: 'group', 'aria-label': label }, ...options.map(key => element('button',
      { type: 'button', 'data-key': key, 'aria-pressed': String(key === selected), onclick: () => { change(key); draw(); } }, nameOf(key))));
}

function ticks(lo, hi, log) {
  if (log) {
    const first = Math.ceil(lo - 1e-9), last = Math.floor(hi + 1e-9), stride = Math.max(1, Math.ceil((last - first) / 6));
    const found = [];
    for (let e = first; e <= last; e += stride) found.push(e);
    if (found.length >= 2) return found;
    return ticks(10 ** lo, 10 ** hi, false).filter(v => v > 0).map(Math.log10);
  }
  const raw = (hi - lo) / 5 || 1, power = 10 ** Math.floor(Math.log10(raw));
  const step = power * [1, 2, 5, 10].find(m => m * power >= raw * 0.999);
  const found = [];
  for (let v = Math.ceil(lo / step) * step; v <= hi + step * 1e-9; v += step) found.push(Math.abs(v) < step / 1e6 ? 0 : v);
  return found;
}

// The evaluations repeat the training loss as the batch loss, and as the loss if nothing else is evaluated.
function withoutTrainingLoss({ batch_loss, loss, ...others }) {
  return String(loss) === String(batch_loss) ? others : { loss, ...others };
}

function chart(run) {
  // The training loss comes more often than evaluations do, and so has its own axes.
  const ofLoops = run.loops && run.loops.curves.step.length ? run.loops.curves : {};
  // So has each logged number. A column of the evaluations with the same name has fewer points.
  const logged = loggedNumbers(run, [...NOT_PLOTTED, 'time', ...Object.keys(ofLoops)])
      .map(([name, { step, time_s, value }]) => ({ step, time_s, [name]: value }));
  const sources = [ofLoops, ...logged, state.job && ofLoops.train_loss?.some(known) ? withoutTrainingLoss(run.curves) : run.curves];
  const ys = [...new Set(sources.flatMap(curves =>
      Object.keys(curves).filter(key => !NOT_PLOTTED.includes(key) && curves[key].some(known))))];
  byId('progress').hidden = !ys.length;
  if (!ys.length) return;
  if (!state.chosen || !ys.includes(state.y)) state.y = ['gap', 'train_loss', 'loss'].find(key => ys.includes(key)) || ys[0];
  const curves = sources.find(each => Object.hasOwn(each, state.y)), xs = X_AXES.filter(key => key in curves);
  if (!xs.includes(state.x)) state.x = xs[0];
  byId('controls').replaceChildren(choice(ys, state.y, 'plot', key => { state.y = key; state.chosen = true; }),
      choice(xs, state.x, 'against', key => { state.x = key; }));
  const points = curves[state.x].map((x, i) => [x, curves[state.y][i]])
      .filter(([x, y]) => x !== null && y !== null);
  const positive = points.filter(([, y]) => y > 0), sizes = positive.map(([, y]) => y);
  // Once logarithmic an axis stays so, also where values reach 0.
  const axisOf = `${run.name} ${state.y}`;
  if (['gap', 'consensus_distance'].includes(state.y) && positive.length || positive.length * 2 > points.length
      && Math.max(...sizes) / Math.min(...sizes) > 30 && !state.y.endsWith('accuracy')) state.logarithmic.add(axisOf);
  const log = state.logarithmic.has(axisOf) && positive.length > 0;
  const shown = (log ? positive : points).map(([x, y]) => [x, log ? Math.log10(y) : y]);
  const width = Math.max(280, byId('chart').clientWidth), height = width < 500 ? 220 : 280;
  const [left, right, top, bottom] = [64, width - 12, 10, height - 34];
  let lo = Math.min(...shown.map(p => p[1])), hi = Math.max(...shown.map(p => p[1]));
  const margin = (hi - lo) * 0.05 || Math.abs(hi) * 0.05 || 1;
  [lo, hi] = [lo - margin, hi + margin];
  const end = Math.max(...points.map(p => p[0])) || 1;
  const px = x => left + x / end * (right - left), py = y => bottom - (y - lo) / (hi - lo) * (bottom - top);
  const title = `${nameOf(state.y)} against ${nameOf(state.x)}`;
  const root = svg('svg', { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': title });
  for (const v of ticks(lo, hi, log)) {
    const text = svg('text', { x: left - 7, y: py(v) + 4, 'text-anchor': 'end' });
    text.textContent = log ? (Number.isInteger(v) ? (v > -4 && v < 5 ? number(10 ** v) : `1e${v}`.replace('-', '−'))
        : number(10 ** v, 3)) : number(v, 6);
    root.append(svg('line', { class: 'grid-line', x1: left, x2: right, y1: py(v), y2: py(v) }), text);
  }
  for (const v of ticks(0, end, false)) {
    const text = state.x === 'bits' ? quantity(v, '') : number(v, 6);
    if (px(v) < right - 8) root.append(svg('text', { x: px(v), y: bottom + 17, 'text-anchor': 'middle' }, text));
  }
  const axis = svg('text', { x: (left + right) / 2, y: height - 2, 'text-anchor': 'middle' }, nameOf(state.x) + (state.x === 'time_s' ? ' (s)' : ''));
  const path = shown.map(([x, y], i) => `${i ? 'L' : 'M'}${px(x).toFixed(1)},${py(y).toFixed(1)}`).join('');
  root.append(axis, svg('path', { class: 'curve', d: path }));
  const last = shown[shown.length - 1];
  if (last) root.append(svg('circle', { class: 'point', cx: px(last[0]), cy: py(last[1]), r: 3.5 }));
  root.dataset.points = shown.length;
  byId('chart').replaceChildren(root);
}

function topology(run) {
  const identity = `${run.n} ${run.edges.length} ${run.edges.slice(0, 50)}`;
  if (state.layoutOf !== identity) {
    state.layoutOf = identity;
    state.layout = graphLayout(run.n, run.edges);
    state.picked = null;
  }
  const { came, dead } = attendance(run), late = run.states.filter(s => s === 'late').length;
  const noun = run.gossip ? 'peers' : 'workers';
  const slow = new Set((run.loops ? run.loops.workers : []).filter(each => each.slow || each.slow_link).map(each => each.worker));
  const states = run.states.map((each, i) => run.vacant.includes(i) ? 'vacant' : each === 'live' && slow.has(i) ? 'slow' : each);
  byId('topology-title').textContent = `${came} ${came === 1 ? noun.slice(0, -1) : noun}` + (late ? `, ${late} late` : '')
      + (dead ? `, ${dead} lost` : '') + (came < run.n ? `, and room for ${run.n - came} more` : '');
  byId('graph').replaceChildren(graphPicture({ n: run.n, edges: run.edges, states, server: !run.gossip,
    positions: state.layout, label: 'who takes part', pick: i => { state.picked = i; draw(); } }));
  if (state.picked !== null) {
    const i = state.picked, near = run.edges.filter(e => e.includes(i)).map(e => e[0] === i ? e[1] : e[0]);
    const host = state.all.members.find(({ address }) => address in run.hosts && run.hosts[address][0] <= i && i <= run.hosts[address][1]);
    const where = host && memberName(host, run);
    const words = { live: 'is live', late: 'has not answered the newest round', dead: 'is lost' };
    byId('picked').textContent = `${noun.slice(0, -1)} ${i} ${run.vacant.includes(i) ? 'has no machine' : words[run.states[i]]}${where ? `, at ${where}` : ''}`
        + (near.length ? `; neighbours ${near.sort((a, b) => a - b).join(', ')}` : '') + '.';
  }
}

function events(run) {
  byId('events').replaceChildren(...run.events.map(event => {
    const who = event.node === run.n ? (run.gossip ? 'coordinator' : 'server') : `${run.gossip ? 'peer' : 'worker'} ${withName(event.node, event.name)}`;
    const where = (event.count > 1 ? ` ×${event.count}, newest:` : '') + (event.node >= 0 ? ` ${who}` : '') + (event.round >= 0 ? ` round ${event.round}` : '');
    return element('li', {}, element('time', {}, duration(event.time)),
        element('span', {}, element('b', {}, event.kind), `${where}${event.detail ? ': ' + event.detail : ''}`));
  }));
}

function hosted(run, address) {
  const [first, last] = run.hosts && run.hosts[address] || [];
  return first === undefined ? '' : `${run.gossip ? 'peer' : 'worker'}${first === last ? ` ${first}` : `s ${first}–${last}`}`;
}

// A member of a cluster that is joined by a token has an address that nobody knows.
function memberName(member, run) {
  const [first] = run.hosts && run.hosts[member.address] || [];
  const name = run.names[first];
  return !name ? member.name : member.name === member.address ? `${name}, ${member.address}` : name;
}

function members(list, run) {
  byId('members').replaceChildren(...list.map(member => {
    const away = member.away === undefined ? '' : duration(Math.floor(member.away)).replace('.0', '');
    const status = member.reachable ? member.status : member.status === 'lost' || member.status === 'left'
        ? `${member.status} ${away} ago` : `${member.status}, unreachable${away && ` for ${away}`}`;
    const cell = element('td', member.reachable && member.status === 'up' || member.status === 'left' ? {} : { class: 'bad' }, status);
    return element('tr', {}, element('td', {}, memberName(member, run) + (member.self ? ' (this one)' : '')),
        element('td', {}, member.role), element('td', {}, hosted(run, member.address)), cell);
  }));
}

// The name of the machine that serves this page. The leader tells equal names apart, and its names are known by their workers.
function ownName({ status, run, machine }) {
  const { role, address } = state.all.node, [worker] = run?.hosts?.[address] ?? [];
  return (role === 'server' ? status.leader : status.machines.find(each => each.workers.includes(worker)))?.name ?? machine;
}

function machines(list) {
  const cell = text => element('td', {}, text || '–'), gpus = gpuColumn('machines-gpu', list);
  const shares = percentages(list.map(machine => [machine.site ?? machine.name, machine.step_share]));
  byId('machines').replaceChildren(...list.map((machine, k) => element('tr', {},
      cell(machine.name + (machine.site && machine.site !== machine.name ? ` (${machine.site})` : '')),
      element('td', ['lost', 'refused'].includes(machine.state) ? { class: 'bad' } : {},
        machine.cause ? `${machine.state}: ${machine.cause}` : machine.state),
      cell(number(machine.loss)), cell(quantity(machine.memory_bytes, 'B')), ...gpus(machine), cell(shares[k]),
      cell(machine.role), cell(machine.workers.join(', ')), cell(machine.address))));
}

function drawJob({ status, run, log }) {
  const { version, uptime } = state.all.node, own = ownName(state.job);
  byId('member').textContent = `Laconic ${version} ${own ? `· this machine is ${own} ` : ''}· up ${duration(uptime)}`;
  byId('asked').textContent = 'machine';
  byId('title').textContent = status.name;
  byId('status').textContent = status.waits_for ? `The run waits for ${status.waits_for}.` : `The run is ${status.state}.`;
  byId('status').className = status.waits_for ? 'meta bad' : 'meta';
  document.title = `${status.state === 'training' ? '▶' : '■'} ${status.name} – Laconic`;
  byId('tiles').hidden = !known(run?.n);
  machines(status.machines);
  byId('limit').hidden = !status.limit || Boolean(run?.loops?.findings.includes(status.limit));
  byId('limit').textContent = status.limit || '';
  byId('log-section').hidden = !log.length;
  byId('log').textContent = log.join('\n');
}

function draw() {
  drawRun();
  byId('machines-section').hidden = !state.job;
  byId('members-section').hidden = Boolean(state.job);
  if (state.job) drawJob(state.job);
}

function drawRun() {
  // A member without a run has none of these fields. A server that keeps its run to itself sends null.
  const { node } = state.all, run = { names: [], vacant: [], logged: {}, ...(state.job ? state.job.run : state.all.run) };
  const self = state.all.members.find(member => member.self);
  byId('member').textContent = `Laconic ${node.role}${self ? ` · ${memberName(self, run)}` : ''} · version ${node.version} · up ${duration(node.uptime)}`;
  members(state.all.members, run);
  const runs = run.n !== undefined;
  for (const id of ['progress', 'topology', 'events-section']) byId(id).hidden = !runs;
  byId('loops').hidden = !run.loops;
  byId('settings').hidden = !run.choice;
  byId('settings').textContent = run.choice || '';
  const status = byId('status');
  status.className = 'meta';
  if (!runs) {
    const isElsewhere = state.all.run === null, isJoined = self && self.name !== self.address;
    byId('title').textContent = isElsewhere ? 'This machine takes part in a run' : 'No run yet';
    status.textContent = isElsewhere ? 'The page of the machine with the server shows the progress.'
        : isJoined ? 'The run begins when its machines have joined.'
        : 'Submit one: laconic submit FILE.conf --cluster ' + (node.address || 'HOST:PORT');
    return;
  }
  byId('title').textContent = run.name || 'A run';
  status.textContent = [run.method, run.active ? (run.waits ? `waits: ${run.waits}` : 'under way') : run.end].filter(part => part).join(' · ');
  if (run.active && !state.all.members.some(member => member.role === 'server' && member.reachable && member.status === 'up')) {
    status.textContent = 'No server is there: the run waits for it, and what stands here is from before.';
    status.className = 'meta bad';
  }
  document.title = `${run.active ? '▶' : '■'} ${run.name || 'run'} – Laconic`;
  tiles(run);
  if (run.loops) workers(run.loops, run.names);
  chart(run);
  topology(run);
  events(run);
}

async function ask() {
  const get = path => fetch(path, { cache: 'no-store' }).then(response => response.json()).catch(() => null);
  const answer = await get('live.json');
  if (answer?.node.has_job) state.job = await get('job.json') ?? state.job;
  setTimeout(ask, 1000);
  if (!answer) {
    byId('status').textContent = `This ${state.job ? 'machine' : 'member'} does not answer. What stands here is old.`;
    byId('status').className = 'meta bad';
    return;
  }
  state.all = answer;
  if (!state.pressed) draw();
}

// Drawing replaces the buttons. A button that is replaced between press and release gets no click.
addEventListener('pointerdown', () => { state.pressed = true; });
for (const type of ['pointerup', 'pointercancel', 'contextmenu', 'blur']) addEventListener(type, () => { state.pressed = false; });

ask();
