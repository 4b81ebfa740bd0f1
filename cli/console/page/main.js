// The frame around every view, and the switch from one view to the next.

import {connection} from "./api.js";
import {h, mount, redraw} from "./dom.js";
import {shorten, time_of_day} from "./format.js";
import {keeps_digits} from "./json.js";
import {notice_list} from "./notices.js";
import {Page} from "./page.js";
import {current_address, match} from "./router.js";
import {ROUTES} from "./routes.js";
import {focus_search_on_slash, row_search} from "./row_search.js";
import {load_session, refusal, session} from "./session.js";
import {restore_theme, theme_button} from "./theme.js";
import {badge, button, callout, empty, link, loaded, tabs} from "./widgets.js";

const RECONNECT_INTERVAL_MS = 3000;

let is_module_missing = false;
let page = new Page();
// `number` is the key of <main>, so that no element or typed text passes to the next view.
let view = {number: 0, section: null, describe: () => loaded(login, () => null)};

function failure(error) {
  console.error(error);
  return callout("bad", "The console cannot show this page",
    h("div.row", h("span.grow", error.message), button("Reload", () => location.reload())));
}

function not_found(opened) {
  opened.title("No such page");
  return () => empty("No such page", link([], "Go to the overview"));
}

// Browsers remember a module that failed to load, so only a reload can fetch it again.
function reload_when_connected(opened) {
  opened.every(RECONNECT_INTERVAL_MS, () => {
    if (connection.lost_at !== null) return true;
    location.reload();
    return false;
  });
  return () => empty("This page opens when Weir answers again");
}

async function load_view(route) {
  try {
    return (await import(route.module)).open;
  } catch (error) {
    await login.refresh();
    is_module_missing ||= connection.lost_at !== null;
    if (!is_module_missing) throw error;
    return reload_when_connected;
  }
}

function focus_content() {
  document.querySelector("main").focus({preventScroll: true});
}

async function open_view() {
  const {parts, query} = current_address();
  const route = ROUTES.find(({pattern}) => match(pattern, parts));
  page.close();
  const opened = (page = new Page(route && match(route.pattern, parts), query));
  let describe;
  try {
    const open = route ? await load_view(route) : not_found;
    if (opened.is_open) describe = open(opened);
  } catch (error) {
    const message = failure(error);
    describe = () => message;
  }
  if (!opened.is_open) return;
  view = {number: view.number + 1, section: parts[0] ?? "", describe};
  scrollTo(0, 0);
  redraw();
  // This runs after the redraw, and before a view's `oncreate` that takes the focus.
  if (view.number > 1) queueMicrotask(focus_content);
}

function top_bar() {
  return h("header.top",
    h("button.skip", {onclick: focus_content}, "Skip to the content"),
    h("a.brand", {href: "#/"}, h("img", {src: "icon.svg", alt: "", width: 22, height: 22}), "Weir"),
    tabs(ROUTES.map(({pattern, label}) =>
      label && {text: label, href: `#/${pattern}`, is_current: pattern === view.section})),
    connection.overdue.size > 0 && badge("Waiting for Weir…", "warn"),
    row_search(),
    session.user && h("span.muted.minor", {title: session.user}, shorten(session.user, 20)),
    login.data && refusal("control") && h("span", {title: refusal("control")}, badge("read-only")),
    theme_button());
}

function content() {
  try {
    return view.describe();
  } catch (error) {
    return failure(error);
  }
}

function frame() {
  const is_lost = connection.lost_at !== null;
  return [
    h("div.frame",
      top_bar(),
      is_lost && h("div.banner.bad", {role: "alert"},
        h("strong", `No connection to Weir since ${time_of_day(connection.lost_at)}. `),
        "This is the last known state. The page reconnects by itself."),
      session.problem && h("div.banner.warn",
        h("strong", "Topics and groups are hidden. "), session.problem),
      !keeps_digits &&
        h("div.banner.warn", "This browser rounds numbers of more than 15 digits. Update it.")),
    h("main", {key: view.number, tabindex: -1, class: is_lost ? "stale" : null}, [content()]),
    notice_list(),
  ];
}

// A restarted Weir may grant other rights, so the session is read again after a lost connection.
function watch_connection() {
  let was_lost = false;
  setInterval(() => {
    if (document.hidden) return;
    const is_lost = connection.lost_at !== null;
    if (is_lost || was_lost || session.problem) login.refresh();
    was_lost = is_lost;
  }, RECONNECT_INTERVAL_MS);
}

const login = new Page().load(async () => {
  await load_session();
  if (!login.data) open_view();
  return session;
});

restore_theme();
mount(document.getElementById("console"), frame);
watch_connection();
addEventListener("hashchange", () => login.data && open_view());
addEventListener("keydown", focus_search_on_slash);
addEventListener("pagehide", () => page.close());
addEventListener("pageshow", (event) => event.persisted && open_view());
