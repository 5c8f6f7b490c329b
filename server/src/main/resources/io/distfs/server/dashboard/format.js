// Numbers with units. A missing value is a dash, never zero.

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];

const orDash = format => value => value == null ? '–' : format(value);

export const count = orDash(value => value.toLocaleString('en', {maximumFractionDigits: value < 100 ? 1 : 0}));

export const bytes = orDash(value => {
  const unit = Math.floor(Math.log2(Math.max(1, value)) / 10);
  return `${count(value / 1024 ** unit)}\u00a0${BYTE_UNITS[unit]}`;
});

export const perSecond = format => orDash(value => `${format(value)}/s`);

export const duration = orDash(seconds => {
  if (seconds < 100) return `${Math.round(seconds)} s`;
  return seconds < 6000 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
});

export const micros = orDash(value => value < 1e6 ? `${count(value / 1000)}\u00a0ms` : `${count(value / 1e6)}\u00a0s`);

export const age = orDash(millis => millis < 3000 ? 'now' : `${duration(millis / 1000)} ago`);

export const clock = orDash(seconds => new Date(seconds * 1000).toLocaleTimeString('en-GB'));

export const dateTime = seconds => new Date(seconds * 1000).toLocaleString('en-GB', {dateStyle: 'medium', timeStyle: 'medium'});

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
