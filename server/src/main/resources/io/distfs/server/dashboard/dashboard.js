// Polls the server and keeps the page current.

import {repaintCharts, showHistory} from './charts.js';
import {byId, show} from './dom.js';
import {clock} from './format.js';
import {showDisconnected, showSummary} from './summary.js';
import {showTables} from './tables.js';

const REFRESH_MILLIS = 2000;
const REQUEST_MILLIS_MAX = 10000;
const THEME_KEY = 'distfs-theme';

let updatedSeconds = null;

async function load() {
  // Relative, so that a proxy may add a prefix; built anew, because fetch rejects a URL with credentials.
  const url = new URL('api/overview', location.origin + location.pathname);
  const response = await fetch(url, {signal: AbortSignal.timeout(REQUEST_MILLIS_MAX)});
  if (!response.ok) throw new Error(`${response.status} ${(await response.text()).trim()}`);
  return response.json();
}

async function refresh() {
  try {
    const overview = await load();
    updatedSeconds = Date.now() / 1000;
    byId('details').hidden = false;
    byId('details').className = '';
    show('origin', `Cluster ${overview.status.cluster.slice(0, 8)} · view of server ${overview.server} · updated ${clock(updatedSeconds)}`);
    showSummary(overview);
    showTables(overview);
    showHistory(overview.history);
  } catch (error) {
    byId('details').className = 'stale';
    showDisconnected(error.message, updatedSeconds);
  }
  setTimeout(refresh, REFRESH_MILLIS);
}

function followTheme() {
  const choice = byId('theme');
  const systemDark = matchMedia('(prefers-color-scheme: dark)');
  const apply = () => {
    document.documentElement.dataset.theme = choice.value || (systemDark.matches ? 'dark' : 'light');
    repaintCharts();
  };
  systemDark.addEventListener('change', apply);
  choice.addEventListener('change', () => {
    apply();
    localStorage.setItem(THEME_KEY, choice.value);
  });
  choice.value = localStorage.getItem(THEME_KEY) ?? '';
  apply();
}

refresh();
followTheme();
