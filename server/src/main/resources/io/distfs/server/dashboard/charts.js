// The charts of the leader's history, drawn by uPlot.

import {byId, element} from './dom.js';
import {bytes, clock, count, micros, perSecond} from './format.js';

const HEIGHT = 140;
const SPAN_SECONDS_MIN = 60;
const COLOURS = ['--accent', '--second'];
const BINARY = {steps: Array.from({length: 60}, (_, power) => 2 ** power), top: 1024 * 1024};
const CHARTS = [
  {title: 'Throughput', format: perSecond(bytes), ...BINARY, series: {readBytesPerSecond: 'Read', writtenBytesPerSecond: 'Written'}},
  {title: 'Operations', format: perSecond(count), top: 10, series: {operationsPerSecond: 'All mounts'}},
  {title: 'Latency', format: micros, top: 1000, sparse: true, series: {commitMicros: 'Commit', logFsyncMicros: 'Log fsync'}},
  {title: 'Space used', format: bytes, ...BINARY, series: {usedBytes: 'Used'}},
  {title: 'Repair backlog', format: bytes, ...BINARY, series: {repairBytes: 'To copy'}},
];

let plots = [];

const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

export function showHistory(history) {
  byId('charts').hidden = !history?.seconds.length;
  if (!history?.seconds.length) return;
  if (!plots.length) plots = CHARTS.map(create);
  CHARTS.forEach((chart, index) => {
    const series = Object.keys(chart.series).map(field => history[field].map(value => value < 0 ? null : value));
    plots[index].setData([history.seconds, ...series]);
  });
}

export function repaintCharts() {
  plots.forEach(plot => plot.redraw(false));
}

function create(chart) {
  const frame = element('div');
  frame.tabIndex = 0;
  frame.setAttribute('role', 'group');
  frame.setAttribute('aria-label', `${chart.title}; the arrow keys move through time`);
  byId('charts').append(element('div', 'card', element('h2', '', chart.title), frame));
  const plot = new uPlot(options(chart, frame.clientWidth), null, frame);
  new ResizeObserver(() => frame.clientWidth && plot.setSize({width: frame.clientWidth, height: HEIGHT})).observe(frame);
  frame.addEventListener('keydown', event => moveCursor(plot, event));
  frame.addEventListener('blur', () => plot.setCursor({left: -10, top: -10}));
  return plot;
}

function options(chart, width) {
  const axis = {stroke: () => colour('--muted'), grid: {stroke: () => colour('--line'), width: 1}, ticks: {show: false}};
  // Without a cursor, the legend shows the newest sample.
  const legend = format => (plot, value, series, index) => format(index == null ? plot.data?.[series]?.at(-1) : value);
  return {
    width,
    height: HEIGHT,
    cursor: {y: false, drag: {x: false}},
    legend: {markers: {stroke: (_, series) => `var(${COLOURS[series - 1]})`}},
    scales: {
      x: {range: (_, min, max) => [Math.min(min, max - SPAN_SECONDS_MIN), max]},
      y: {range: (_, min, max) => [0, Math.max(chart.top, max * 1.1)]},
    },
    axes: [
      {...axis, size: 24, space: 70, incrs: [15, 30, 60, 120, 300, 600, 1200, 1800], values: (_, ticks) => ticks.map(tick => clock(tick).replace(/:00$/, ''))},
      {...axis, size: 76, space: 22, incrs: chart.steps, values: (_, ticks) => ticks.map(chart.format)},
    ],
    series: [
      {label: 'Time', value: legend(clock)},
      ...Object.values(chart.series).map((label, index) => ({
        label,
        value: legend(chart.format),
        width: 2,
        stroke: () => colour(COLOURS[index]),
        fill: () => `${colour(COLOURS[index])}1a`,
        points: {show: Boolean(chart.sparse), size: 4}, // a sample between two idle ones has no line
      })),
    ],
  };
}

function moveCursor(plot, event) {
  const times = plot.data[0];
  const last = times.length - 1;
  const current = plot.cursor.idx ?? last;
  const index = {ArrowLeft: Math.max(0, current - 1), ArrowRight: Math.min(last, current + 1), Home: 0, End: last}[event.key];
  if (index === undefined) return;
  event.preventDefault();
  plot.setCursor({left: plot.valToPos(times[index], 'x'), top: 0});
}
