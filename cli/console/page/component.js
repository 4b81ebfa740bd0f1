// The page of one component: its actions and problems, and a tab for each further subject.

import {path} from "./api.js";
import {action_buttons} from "./component_actions.js";
import {activity_tab} from "./component_activity.js";
import {config_tab} from "./component_config.js";
import {offsets_tab} from "./component_offsets.js";
import {snapshots_tab} from "./component_snapshots.js";
import {h} from "./dom.js";
import {problem_list} from "./problems.js";
import {href} from "./router.js";
import {poll_figures, status_badge} from "./status.js";
import {heading, loaded, tabs} from "./widgets.js";

// `open(subject)` runs once the figures are there, and returns `describe(component)`.
const TABS = [
  {text: "Activity", open: activity_tab},
  {id: "snapshots", text: "Snapshots", open: snapshots_tab, applies: (component) => component.captures_database},
  {id: "offsets", text: "Offsets", open: offsets_tab},
  {id: "config", text: "Configuration", open: config_tab},
];

export function open(page) {
  const {name} = page.params;
  page.title(name);
  const figures = poll_figures(page, path`pipeline/components/${name}`);
  const subject = {page, name, figures};
  const problems = problem_list(figures);
  let describe_tab;

  function body(component) {
    const offered = TABS.filter(({applies}) => !applies || applies(component));
    const current = offered.find(({id}) => id === page.query.tab) ?? TABS[0];
    describe_tab ??= current.open(subject);
    return [
      problems(),
      tabs(offered.map(({id, text}) =>
        ({text, href: href(["components", name], {tab: id}), is_current: id === current.id}))),
      describe_tab(component),
    ];
  }

  return () => {
    const component = figures.error?.status === 404 ? null : figures.data;
    return [
      heading(name, {
        parent: [["components"], "Components"],
        beside: component &&
          [status_badge(component.status), h("span.muted", component.type, " ", component.kind)],
        actions: component && action_buttons(subject, component),
      }),
      loaded(figures, body),
    ];
  };
}
