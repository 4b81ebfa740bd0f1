// The first page: problems, the totals with their charts, and the graph.

import {chart} from "./chart.js";
import {no_components} from "./components.js";
import {h} from "./dom.js";
import {compact, count, plural, rate} from "./format.js";
import {graph_card} from "./graph.js";
import {problem_list} from "./problems.js";
import {href} from "./router.js";
import {poll_figures, status_rank, status_tone} from "./status.js";
import {badge, heading, loaded} from "./widgets.js";

function verdict({problems}) {
  if (problems.length === 0) return badge("No problems", "good");
  const [worst] = problems.toSorted((a, b) => status_rank(a.kind) - status_rank(b.kind));
  return badge(plural(problems.length, "problem"), status_tone(worst.kind));
}

function tally({components}) {
  const by_status = [...Map.groupBy(components, ({status}) => status)];
  function faults(field, noun, target) {
    const total = components.reduce((sum, each) => sum + each[field], 0);
    const title = "Counted since the tasks came to their nodes. A replay does not lower it.";
    return total > 0 && h("a.warn", {href: target, title}, `${plural(total, noun)} since start`);
  }
  return h("div.row.tally",
    by_status.sort(([a], [b]) => status_rank(a) - status_rank(b)).map(([status, members]) =>
      h("a", {key: status, href: href(["components"], {q: status}), class: status_tone(status)},
        `${count(members.length)} ${status}`)),
    faults("skipped", "skipped record", href(["components"], {q: "skipped"})),
    faults("dead_letters", "dead letter", href(["dead-letters"])));
}

function totals({total, history}) {
  return h("div.charts",
    chart({name: "Records from sources", value: total.in, format: rate, history, series: "in"}),
    chart({name: "Records to sinks", value: total.out, format: rate, history, series: "out"}),
    chart({name: "Lag in records", value: total.lag, format: compact, history, series: "lag"}));
}

export function open(page) {
  page.title("Overview");
  const figures = poll_figures(page, "pipeline");
  const problems = problem_list(figures);
  const graph = graph_card(page);
  return () => [
    heading("Overview", {
      beside: figures.data && !figures.error && verdict(figures.data),
      actions: figures.data && tally(figures.data),
    }),
    loaded(figures, (pipeline) => [
      problems(),
      pipeline.components.length > 0 ? [totals(pipeline), graph(pipeline)] : no_components(),
    ]),
  ];
}
