// The time axis that all plots of a job share. Timelines of its parts begin later, and their intervals differ.
class TimeFrame {
  #start;
  #knownUntil;

  // Null while there is nothing to plot.
  static of(report, isFinal) {
    return report.timeline?.intervals.length > (isFinal ? 0 : 1) ? new TimeFrame(report, isFinal) : null;
  }

  constructor({ timeline, workflows, events = [] }, isFinal) {
    const [start, end] = rangeOf(timeline);
    this.#start = start;
    // A timeline without a start time counts from 1970, and has no time of day.
    this.began = start >= Date.UTC(2000) / 1000 ? 1000 * start : null;
    this.events = events.map(event => ({ ...event, at: Date.parse(event.at) / 1000 - start }));
    // The present interval of a running job is not over.
    this.#knownUntil = isFinal ? Infinity : end - timeline.seconds;
    // The plan goes on if the load has ended early.
    const planned = workflows.filter(each => each.sentLoad).map(each => rangeOf(loadTimeline(each.sentLoad))[1]);
    this.span = Math.min(Math.max(end, ...planned), this.#knownUntil) - start;
    // A lost worker is marked where its numbers end, and that is after the last whole interval.
    if (!isFinal) this.span = Math.max(this.span, ...this.events.map(event => event.at));
  }

  // The load fills its first and last periods only in part, so a constant rate would begin as a ramp and end in a
  // cliff. Errors in them must still show.
  withoutPartialEdges(data) {
    const count = data.periods.length;
    if (count < 4) return data;
    const hasErrors = at => data.series.some(line => line.shape === 'bars' && line.values[at] > 0);
    const edges = this.#knownUntil === Infinity ? [0, count - 1] : [0];
    const whole = values => values.filter((_, at) => !edges.includes(at) || hasErrors(at));
    const valuesOf = line => line.values.map((value, at) => line.shape !== 'bars' && edges.includes(at) ? undefined : value);
    return { ...data, periods: whole(data.periods), series: data.series.map(line => ({ ...line, values: whole(valuesOf(line)) })) };
  }

  // The periods in which some timelines can be compared. They end where `within` ends: a step's long interval that
  // the load filled only in part must not show a low rate.
  grid(timelines, within = timelines[0]) {
    const seconds = Math.max(...timelines.map(timeline => timeline.seconds)), [from, to] = rangeOf(within);
    // Intervals begin at multiples of their length, so shorter ones fit into longer ones.
    const first = Math.floor(from / seconds) * seconds, periods = [];
    for (let at = first; at < to && Math.min(at + seconds, to) <= this.#knownUntil; at += seconds)
      periods.push([Math.max(at, from) - this.#start, Math.min(at + seconds, to) - this.#start]);
    const values = (timeline, valueOf) => {
      const groups = periods.map(() => []), [start] = rangeOf(timeline);
      timeline.intervals.forEach((interval, i) =>
        groups[Math.floor((start + i * timeline.seconds - first) / seconds)]?.push(interval));
      return groups.map((group, i) => valueOf(group, periods[i][1] - periods[i][0]));
    };
    return {
      time: { periods, span: this.span, began: this.began, events: this.events },
      rates: (timeline, field) => values(timeline, (group, length) => sumOf(group.map(each => each[field])) / length),
      levels: (timeline, field) => values(timeline, group => group[0]?.[field] ?? null),
      latencies: (timeline, field) => values(timeline, group => highestLatency(group, field)),
    };
  }
}

// In seconds since 1970.
function rangeOf({ start, seconds, intervals }) {
  const from = Date.parse(start) / 1000 || 0;
  return [from, from + seconds * intervals.length];
}

const loadTimeline = ({ start, seconds, planned, sent, proven }) =>
  ({ start, seconds, intervals: planned.map((level, i) => ({ planned: level, sent: sent[i], proven: proven?.[i] })) });

// Percentiles of several intervals cannot be merged, but the true one is never above the highest.
function highestLatency(intervals, field) {
  const known = intervals.map(interval => interval[field]).filter(Number.isFinite);
  if (known.length > 0) return Math.max(...known);
  // Only some intervals of a wide job have latencies while it runs. The line goes on over the others.
  return intervals.some(interval => interval.requests > interval.errors) ? undefined : null;
}
