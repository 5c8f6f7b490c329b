// The lists of servers, disks, events, background work, mounts, quotas and locks.

import {badge, bar, element, note, show, table} from './dom.js';
import {age, bytes, count, dateTime, duration, perSecond} from './format.js';
import {hasReports} from './summary.js';

const ROWS_MAX = 50;

const ACTIVITY_COLUMNS = {
  'Task': activity => activity.name,
  'Progress': activity => activity.detail,
  'Remaining': activity => bytes(activity.bytesLeft || null),
  'Time left': activity => duration(activity.secondsLeft),
};

const fill = ({usedBytes, totalBytes}) =>
  totalBytes ? element('div', '', `${bytes(usedBytes)} of ${bytes(totalBytes)}`, bar(usedBytes, totalBytes)) : null;

const diskColumns = servers => ({
  'Server': disk => disk.server,
  'Host': disk => servers.find(server => server.id === disk.server)?.host,
  'State': disk => disk.slow && disk.state === 'ok' ? badge('warning', 'slow') : badge({ok: 'ok', draining: 'warning'}[disk.state] ?? 'critical', disk.state),
  'Path': disk => disk.path,
  'Used': fill,
  'Detail': disk => disk.detail || null,
});

const MOUNT_COLUMNS = {
  'Host': mount => mount.host,
  'Mount point': mount => mount.mountPoint,
  'State': mount => badge(mount.state === 'active' ? 'ok' : 'warning', mount.state),
  'Session': mount => mount.session,
  'Operations': mount => perSecond(count)(mount.operationsPerSecond),
  'Read': mount => perSecond(bytes)(mount.readBytesPerSecond),
  'Write': mount => perSecond(bytes)(mount.writtenBytesPerSecond),
  'Dirty': mount => bytes(mount.dirtyBytes),
  'Open files': mount => count(mount.openFiles),
  'Last seen': mount => age(mount.lastSeenMillis),
};

const EVENT_COLUMNS = {
  'Time': event => element('time', '', dateTime(event.seconds)),
  'Event': event => badge(event.severity, ['raised', 'cleared'].includes(event.kind) ? `${event.code} ${event.kind}` : event.kind),
  'Message': event => event.message,
};

const usage = (format, used, limit) => limit ? `${format(used)} of ${format(limit)}` : format(used);

const QUOTA_COLUMNS = {
  'Owner': quota => quota.owner,
  'Used': ({fullness}) => badge(fullness < 0.85 ? 'ok' : fullness < 1 ? 'warning' : 'critical', `${Math.floor(100 * fullness)} %`),
  'Space': quota => usage(bytes, quota.bytes, quota.bytesLimit),
  'Files': quota => usage(count, quota.files, quota.filesLimit),
};

const LOCK_COLUMNS = {
  'File': lock => lock.path ?? `inode ${lock.inode}`,
  'State': lock => lock.waiting ? badge('warning', 'waiting') : badge('unknown', 'held'),
  'Lock': lock => `${lock.mode} (${lock.kind})`,
  'Bytes': lock => `${lock.start}–${lock.end >= 2 ** 63 ? 'end' : lock.end}`,
  'Host': lock => lock.host,
  'PID': lock => lock.kind === 'delegation' ? '–' : lock.pid,
  'Session': lock => lock.session,
};

export function showTables({status, servers, disks, mounts, quotas, locks, events, unavailable}) {
  const isKnown = hasReports(servers);
  const list = (id, rows, columns, empty) => {
    if (!rows) show(id, note(`Unknown: ${unavailable[id] ?? 'the cluster has no leader'}.`));
    else if (!rows.length) show(id, note(empty));
    else show(id, table(rows.slice(0, ROWS_MAX), columns), rows.length > ROWS_MAX ? note(`Only the first ${ROWS_MAX} are shown.`) : '');
  };
  list('servers', servers, serverColumns(each => isKnown ? serverState(each) : ownView(each)));
  list('disks', disks?.sort((a, b) => (a.state === 'ok' && !a.slow) - (b.state === 'ok' && !b.slow)), diskColumns(servers), 'No server reports a disk.');
  list('events', events, EVENT_COLUMNS, 'No events are recorded.');
  list('activities', isKnown && status.activities, ACTIVITY_COLUMNS, 'Repair, scrub and compaction have nothing to report.');
  list('mounts', mounts?.sort(troubledThenBusiest), MOUNT_COLUMNS, 'Nothing is mounted.');
  list('quotas', isKnown && quotas, QUOTA_COLUMNS, 'No quotas are set.');
  list('locks', locks, LOCK_COLUMNS, 'No locks are held.');
}

const troubledThenBusiest = (a, b) =>
  (a.state === 'active') - (b.state === 'active') || (b.operationsPerSecond ?? 0) - (a.operationsPerSecond ?? 0);

const serverColumns = state => ({
  'Server': server => `${server.id}${['leader', 'learner'].includes(server.role) ? ` (${server.role})` : ''}`,
  'State': state,
  'Host': server => server.host,
  'Address': server => server.address,
  'Domain': server => server.failureDomain || '–',
  'Used': fill,
  'Version': server => server.version,
  'Last seen': server => age(server.lastSeenMillis),
});

const ownView = ({alive, responds}) => alive ? badge('ok', 'up') : responds === false ? badge('critical', 'down') : badge('unknown', 'unknown');

function serverState(server) {
  if (server.role === 'joining') return badge('warning', `joining: awaits ${server.waitsFor.replace('-', ' ')}`);
  if (!server.alive) return badge('critical', 'down');
  if (server.diskFull) return badge('critical', 'disk full');
  if (server.opening) return badge('warning', 'starting');
  if (['draining', 'drained', 'out'].includes(server.state)) return badge('warning', server.state);
  return server.slow ? badge('warning', 'slow') : badge('ok', 'up');
}
