// The views. A module is loaded when its view is first opened. A row with a label is in the
// navigation.

export const ROUTES = [
  {pattern: "", module: "./overview.js", label: "Overview"},
  {pattern: "components", module: "./components.js", label: "Components"},
  {pattern: "components/:name", module: "./component.js"},
  {pattern: "topics", module: "./topics.js", label: "Topics"},
  {pattern: "topics/:name", module: "./topic.js"},
  {pattern: "groups", module: "./groups.js", label: "Groups"},
  {pattern: "groups/:name", module: "./group.js"},
  {pattern: "sql", module: "./sql.js", label: "SQL"},
  {pattern: "dead-letters", module: "./dead_letters.js", label: "Dead letters"},
  {pattern: "dead-letters/:name", module: "./dead_letter_topic.js"},
  {pattern: "cluster", module: "./cluster.js", label: "Cluster"},
  {pattern: "trace", module: "./trace.js"},
];
