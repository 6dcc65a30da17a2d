import { useEffect, useRef } from "react";
import uPlot from "uplot";
import { bytes, timeOfDay } from "../parts/format";
import { useTheme } from "../shell/theme";
import type { LagSample } from "./lag";

const HEIGHT = 170;
const COLOURS = 6;
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, power) => 2 ** power);

const clock = (at: number | null) => (at ? timeOfDay(at * 1000).slice(0, 8) : "–");

/** Ends at the last sample, and is at least a minute long. */
function timeRange({ data }: uPlot): uPlot.Range.MinMax {
  const times = data[0] ?? [];
  const last = times[times.length - 1] ?? Date.now() / 1000;
  return [Math.min(times[0] ?? last, last - 60), last];
}

function options(element: HTMLElement, instances: string[]): uPlot.Options {
  const colour = (name: string) => getComputedStyle(element).getPropertyValue(name);
  const axis = { stroke: colour("--muted"), grid: { stroke: colour("--line"), width: 1 }, ticks: { show: false } };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [10, 28, 0, 0],
    cursor: { drag: { x: false }, y: false },
    scales: {
      x: { range: timeRange },
      y: { range: (_, __, max) => [0, Math.max(1024, max * 1.1)] },
    },
    axes: [
      { ...axis, space: 90, size: 30, values: (_, ticks) => ticks.map(clock) },
      { ...axis, size: 70, incrs: POWERS_OF_TWO, values: (_, ticks) => ticks.map(bytes) },
    ],
    series: [
      { label: "UTC", value: (_, at) => clock(at) },
      ...instances.map((label, index): uPlot.Series => ({
        label,
        stroke: colour(`--series-${index % COLOURS}`),
        width: 2,
        points: { show: false },
        value: (_, value) => bytes(value),
      })),
    ],
  };
}

export function LagPlot({ instances, samples }: { instances: string[]; samples: LagSample[] }) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const theme = useTheme();
  const names = instances.join(" ");

  useEffect(() => {
    const element = container.current;
    if (!element) return undefined;
    const created = new uPlot(options(element, names.split(" ")), undefined, element);
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [names, theme]);

  useEffect(() => {
    const series = names.split(" ").map((name) => samples.map(({ lags }) => lags[name] ?? null));
    plot.current?.setData([samples.map(({ at }) => at), ...series]);
  }, [samples, names, theme]);

  return <div ref={container} className="plot" role="img" aria-label="Replication lag over time" />;
}
