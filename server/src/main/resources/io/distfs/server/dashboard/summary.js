// The top of the page: the verdict, what to do, and the four tiles.

import {badge, bar, byId, element, note, show} from './dom.js';
import {bytes, clock, count, duration, perSecond, plural} from './format.js';

const VOTERS_MAX = 7;
const VERDICTS = {ok: 'Healthy', warning: 'Needs attention', critical: 'Act now'};

const finding = (health, ...codes) => health.checks.find(check => codes.includes(check.code));

/** Only the leader has reports from the servers; without them, nothing about their state is known. */
export const hasReports = servers => servers.some(server => server.lastSeenMillis != null);

export function showSummary(overview) {
  const {health} = overview;
  if (finding(health, 'NO_LEADER')) {
    showVerdict('critical', 'Unavailable', `Reads and writes need a leader. This page shows only what server ${overview.server} knows.`);
  } else {
    showVerdict(health.status, VERDICTS[health.status], health.checks.length ? '' : 'All health checks pass. There is nothing to do.');
  }
  show('checks', ...health.checks.map(advice));
  show('tiles', redundancy(overview), space(overview), servers(overview), mounts(overview));
}

export function showDisconnected(reason, updatedSeconds) {
  const age = updatedSeconds ? ` The figures below are from ${clock(updatedSeconds)}.` : '';
  showVerdict('unknown', 'No data from this server', `Retrying (${reason}). Every server of the cluster has this page.${age}`);
  show('checks');
}

function showVerdict(tone, verdict, summary) {
  document.title = `${verdict} · DistFS`;
  byId('health').className = `card ${tone}`;
  show('verdict', verdict);
  show('summary', summary);
}

function advice(check) {
  const remedy = check.remedy.split(/'(distfs[^']*)'/).map((part, index) => index % 2 ? element('code', '', part) : part);
  return element('li', '',
    element('p', '', badge(check.severity, check.code), ' ', check.message),
    element('p', '', element('strong', '', 'What to do: '), ...remedy));
}

const tile = (title, tone, figure, ...details) =>
  element('div', `card ${tone}`, element('h2', '', title), element('p', 'figure', figure), ...details.filter(Boolean));

const unknown = (title, reason) => tile(title, 'unknown', 'Unknown', note(reason));

function redundancy({status: {repair, replicas, classes}, servers, snapshots}) {
  const title = 'Data safety';
  if (!repair) return unknown(title, hasReports(servers) ? 'replicas are not counted yet' : 'only a leader counts replicas');
  const kept = snapshots?.count && note(`${plural(snapshots.count, 'snapshot')}, newest ${new Date(snapshots.newestSeconds * 1000).toLocaleString('en-GB', {dateStyle: 'medium', timeStyle: 'short'})}`);
  const state = (tone, figure, detail) => tile(title, tone, figure, note(detail), kept);
  const pace = repair.bytesPerSecond ? `, about ${duration(repair.bytesToCopy / repair.bytesPerSecond)} to go` : '';
  const silent = servers.filter(server => server.role !== 'joining' && !server.alive && !['out', 'drained'].includes(server.state));
  if (repair.blocksWithoutCopy) return state('critical', 'Data missing', `${plural(repair.blocksWithoutCopy, 'block')} without a replica`);
  if (repair.blocksWithOneCopy) return state('critical', 'At risk', `${plural(repair.blocksWithOneCopy, 'block')} down to one replica${pace}`);
  if (repair.blocksWithFewerCopies) return state('warning', 'Reduced', `${plural(repair.blocksWithFewerCopies, 'block')} under-replicated${pace}`);
  if (silent.length) return state('warning', 'Reduced', `replicas on ${plural(silent.length, 'server')} are unreachable`);
  const copies = Math.min(replicas, servers.filter(server => server.role !== 'joining' && server.alive).length);
  if (copies < replicas) return state('warning', 'Reduced', `${plural(copies, 'server')} for ${replicas} replicas`);
  return replicas > 1 ? state('ok', `${replicas} replicas`, classes?.length ? 'of every block that is in no other class' : 'of every block') : state('', '1 replica', 'no redundancy: a failed disk loses data');
}

function space({status, space, savings, snapshots, health, unavailable}) {
  if (!space?.totalBytes) return unknown('Space', unavailable.space ?? 'the servers have not reported yet');
  const used = space.totalBytes - space.freeBytes;
  const saved = savings && savings.compressionBytes + savings.dedupBytes;
  return tile('Space', finding(health, 'SPACE_LOW', 'SPACE_FULL')?.severity ?? '', `${Math.round(100 * used / space.totalBytes)} % full`,
    bar(used, space.totalBytes),
    note(`${bytes(space.freeBytes)} free of ${bytes(space.totalBytes)}`),
    saved && note(`${bytes(saved)} saved by compression and dedup`),
    ...(status.classes ?? []).map(each => note(`${bytes(each.bytes)} in ${each.class}`)),
    snapshots?.heldBytes && note(`${bytes(snapshots.heldBytes)} held by snapshots`));
}

function servers({status, servers, disks}) {
  const voters = servers.filter(server => server.role !== 'joining' && server.voter !== false);
  const votes = Math.min(voters.length, VOTERS_MAX); // only a leader says which servers are learners
  const quorum = Math.floor(votes / 2) + 1;
  if (!hasReports(servers)) return tile('Servers', 'critical', 'No leader', note(`${status.serversAlive} of ${status.servers} up`), note(`a quorum needs ${quorum} of ${plural(votes, 'voter')}`));
  const alive = voters.filter(server => server.alive).length;
  const failed = disks?.filter(disk => ['missing', 'failing'].includes(disk.state)).length;
  return tile('Servers', failed || status.serversAlive < status.servers ? 'warning' : '', `${status.serversAlive} of ${status.servers} up`,
    note(`${alive} of ${plural(votes, 'voter')} up`),
    note(alive > quorum ? `the quorum survives ${plural(alive - quorum, 'failure')}` : 'the next failure stops the filesystem'),
    failed && note(`${plural(failed, 'disk')} missing or failing`));
}

function mounts({mounts, health, unavailable}) {
  if (!mounts) return unknown('Mounts', unavailable.mounts);
  const active = mounts.filter(mount => mount.state === 'active');
  const rate = field => perSecond(bytes)(active.reduce((sum, mount) => sum + (mount[field] ?? 0), 0));
  return tile('Mounts', finding(health, 'MOUNT_UNRESPONSIVE')?.severity ?? '', `${count(active.length)} active`,
    note(`read ${rate('readBytesPerSecond')}, write ${rate('writtenBytesPerSecond')}`),
    active.length < mounts.length && note(`${count(mounts.length - active.length)} unresponsive or stale`));
}
