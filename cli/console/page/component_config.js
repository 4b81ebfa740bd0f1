// A component's configuration, in which the server has masked the secrets, and its log level.

import {path, send} from "./api.js";
import {h} from "./dom.js";
import {notify} from "./notices.js";
import {refusal} from "./session.js";
import {data_table} from "./table.js";
import {button, card, facts, link, loaded} from "./widgets.js";

const POLL_INTERVAL_MS = 10_000;
const LEVELS = ["DEBUG", "INFO", "WARN", "ERROR", "OFF"];

function log_level_buttons(name, loggers) {
  const logger = `connector.${name}`;
  const current = (loggers.data[logger] ?? loggers.data.connector ?? loggers.data.root)?.level;
  async function set(level) {
    await send("PUT", path`admin/loggers/${logger}?scope=cluster`, {level});
    await loggers.refresh();
    notify(`The log level of ${name} is ${level} until its node restarts.`);
  }
  return h("div.row", LEVELS.map((level) => button(level.toLowerCase(), () => set(level),
    {kind: "small", "aria-pressed": level === current, refusal: refusal("change")})));
}

export function config_tab({page, name}) {
  const config = page.poll(path`connectors/${name}/config`, POLL_INTERVAL_MS);
  const loggers = page.poll("admin/loggers", POLL_INTERVAL_MS);
  const list = data_table({
    noun: "option",
    key: ([key]) => key,
    text: (entry) => entry.join(" "),
    columns: [
      {title: "Option", value: ([key]) => key, class: "mono"},
      {title: "Value", cell: ([, value]) => h("div.option-value", value), class: "mono"},
    ],
  });
  return ({file, group}) => [
    card({}, facts([
      ["Defined by", file ? h("code", file) : "the REST API"],
      group && ["Consumer group", link(["groups"], group, {q: group})],
      ["Log level", loggers.data ? log_level_buttons(name, loggers) : loggers.error?.message],
    ])),
    card({title: "Options", id: "config", actions: h("span.muted.small", "Secrets appear as ****")},
      loaded(config, (options) => list(Object.entries(options)))),
  ];
}
