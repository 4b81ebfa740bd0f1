"""The steps of changes_test.py that make an edit which loses or alters data, and change rows
meanwhile. The next check undoes the edit. So the referee needs no model of the edit: the outputs
must return to Postgres's answer, by themselves or by a remedy."""
from changes_components import step_options
from changes_referee import Fault, within_patience
from changes_steps import check, statements_of, step, write

ORDERS = r".*\.orders"
# For each role, the options of each detour.
DETOURS = {
    "capture": {
        "skip_deletes": {"skipped.operations": "d"},
        "skip_updates": {"skipped.operations": "u"},
        "exclude": {"columns.exclude": ["public.orders.note"]},
        "hash": {"column.mask.hash.SHA-256.with.salt.pepper": "public.orders.state"},
        "double": {"decimal.handling.mode": "double"},
        "string": {"decimal.handling.mode": "string"},
        "other_key": {"message.key.columns": "public.orders:id,customer_id"},
        "fewer_tables": {"tables": ["public.customers", "public.members"]},
        "filter": step_options("detour", "Filter", ORDERS),
        "route": step_options("detour", "RegexRouter", regex=ORDERS, replacement="elsewhere"),
        "mask": step_options("detour", "MaskField$Value", ORDERS, fields="state", replacement="x"),
        "rename": step_options("detour", "ReplaceField$Value", renames="email:contact"),
    },
    "replica": {
        "keep_deleted": {"delete.enabled": False},
        "exclude": {"field.exclude.list": ["amount"]},
        "filter": step_options("detour", "Filter", ORDERS),
        "other_table": {"table": "detour_{table}"},
        "update_only": {"insert.mode": "update"},
    },
    "mirror": {
        "keep_deleted": {"delete.enabled": False},
        "update_only": {"insert.mode": "update"},
        "exclude": {"field.exclude.list": ["quantity"]},
    },
    "report": {
        "keep_deleted": {"delete.enabled": False},
        "other_table": {"table": "elsewhere"},
    },
}
NEED_ROWS = ("capture,mask", "capture,rename")  # their steps cannot change an event


@step("detours", *(f"{role},{name}" for role, names in DETOURS.items() for name in names))
def detour(site, argument):
    role, name = argument.split(",")
    component = site.components[role]
    check(site)
    if not site.referee.is_judged(component):
        return
    if argument in NEED_ROWS and "unwrap" not in site.traits:
        return
    component.detour = DETOURS[role][name]
    site.deploy(component.name)
    site.nodes.finish_rollout()
    before = component.contents(site)
    site.sql(";".join(each for action in ("insert", "update", "delete")
                      for each in statements_of(site, action)))
    within_patience(lambda: component.contents(site) != before or
                    site.referee.problems_of(component))


@step("detours")
def mistype_mask(site):
    """The typo is rolled out from the first node on, and the sink then moves to another one."""
    export = site.components["export"]
    check(site)
    if "iceberg" in site.traits or not site.referee.is_judged(export):
        return
    fields = export.fields
    export.fields = fields.replace("email", "emial")
    site.deploy()
    site.nodes.finish_rollout()
    site.nodes.take_down(export.name, is_killed=False)
    write(site, "insert")
    site.nodes.running()
    if not within_patience(lambda: site.referee.problems_of(export)):
        raise Fault("a mistyped mask is accepted", export.leak(site))
    export.fields = fields
    site.deploy()
