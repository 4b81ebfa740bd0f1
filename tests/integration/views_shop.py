"""A shop's tables, views of every supported kind, and random transactions (`WEIR_SEED`)."""
import os
import random

from views_pipeline import bag

ITEMS = """create table items(id int primary key, kind text, n int);
    insert into items values (1, 'a', 1), (2, 'a', 2), (3, 'b', 3);"""
SUMS = "select kind, sum(n) as n from items group by kind"
TABLES = """
create table customers(id int primary key, name text, region text, boss int);
create table products(id int primary key, category text, price numeric(8,2), tags text[]);
create table orders(id bigint primary key, customer_id bigint, product_id int,
    amount numeric(10,2), qty int, weight float8, paid boolean, placed timestamptz, info jsonb);
create table stock(product_id int, site text, units int, primary key (product_id, site));
"""
OC = "orders o join customers c on c.id = o.customer_id"
RANKED = """select id, category, price, r from (select *, {} over (partition by category
    order by {}) as r from products) p where r {}"""
# name: (key columns, SQL)
QUERIES = {
    "spent": ("id name", """select c.id, c.name, sum(o.amount) as total from customers c
        left join orders o on o.customer_id = c.id group by c.id, c.name"""),
    "totals": ("", """select count(*) as n, count(qty) as known, sum(amount) as total,
        min(placed) as earliest, max(qty) as most, sum(weight) as weight from orders"""),
    "groups": ("customer_id", """select customer_id, avg(amount) as mean, avg(qty) as qty,
        avg(weight) as weight, min(amount) as low, bool_and(paid) as all_paid,
        bool_or(paid) as any_paid from orders group by customer_id"""),
    "expressions": ("day odd", """select date_trunc('day', placed) as day, qty % 2 as odd,
        sum(amount * qty) + 1 as total from orders where paid group by 1, 2"""),
    "json_groups": ("via", "select info->>'via' as via, count(*) from orders group by via"),
    "frequent": ("who", """select customer_id as who, count(*) as n from orders
        group by customer_id having count(*) > 2 and sum(qty) > 3"""),
    "filtered": ("paid", """select paid, count(distinct customer_id) as who, sum(distinct qty) as q,
        sum(amount) filter (where qty > 2) as bulk from orders group by paid"""),
    "ordered": ("region", """select region, string_agg(name, ',' order by name desc, id) as names,
        array_agg(id order by id) as ids, array_agg(distinct boss order by boss) as bosses,
        jsonb_agg(jsonb_build_object('n', name) order by id) as docs,
        jsonb_object_agg(id, name) as by_id from customers group by region"""),
    "percentiles": ("paid", """select paid,
        percentile_cont(0.5) within group (order by qty) as median,
        percentile_disc(0.9) within group (order by amount desc) as low
        from orders group by paid"""),
    "pairs": ("customer_id paid", "select distinct customer_id, paid from orders"),
    "tagged": ("tag", "select tag, count(*) as n from products, unnest(tags) as tag group by tag"),
    "histogram": ("n", """select n, count(*) as customers from
        (select customer_id, count(*) as n from orders group by customer_id) t group by n"""),
    "inner_join": ("id", f"select o.*, c.name from {OC}"),
    "reversed": ("order_id", """select o.id as order_id, c.name from customers c
        join orders o on o.customer_id = c.id where c.region <> 'a'"""),
    "three_tables": ("id", f"""select o.id, c.name, p.category, o.qty * p.price as cost from {OC}
        left join products p on p.id = o.product_id and p.price > 1"""),
    "left_join": ("id order_id", """select c.id, o.id as order_id, o.amount from customers c
        left join orders o on o.customer_id = c.id and o.paid"""),
    "right_join": ("id", """select o.id, c.name from customers c
        right join orders o on o.customer_id = c.id"""),
    "full_join": ("id order_id", """select c.id, o.id as order_id, c.name, o.qty
        from customers c full join orders o on o.customer_id = c.id"""),
    "whole_rows": ("id product", """select c.id, p.id as product, to_jsonb(c) as c, to_jsonb(p) as p
        from customers c full join products p on p.id = c.boss"""),
    "comma_join": ("id", """select o.id, c.name, p.price from orders o, customers c, products p
        where c.id = o.customer_id and p.id = o.product_id and o.amount > p.price"""),
    "many_to_many": ("a b", """select a.id as a, b.id as b from customers a
        join customers b on a.region = b.region and a.id < b.id"""),
    "bosses": ("id", """select c.id, b.name as boss from customers c
        left join customers b on b.id = c.boss"""),
    "one_to_one": ("id", "select id, name, price from customers join products using (id)"),
    "two_column_key": ("product_id site", """select s.product_id, s.site, s.units * p.price as worth
        from stock s join products p on p.id = s.product_id"""),
    "unmatched": ("id", """select o.id from orders o left join customers c on c.id = o.customer_id
        where c.id is null"""),
    "shares": ("id", """select o.id, t.total - o.amount as rest
        from orders o, (select sum(amount) as total from orders) t"""),
    "largest": ("id", "select id, amount from orders order by amount desc nulls last, id limit 3"),
    "best": ("region", f"""select c.region, sum(o.qty) as qty from {OC} group by c.region
        order by qty desc, region limit 2"""),
    "latest": ("customer_id", """select distinct on (customer_id) customer_id, id, placed
        from orders order by customer_id, placed desc, id"""),
    "numbered": ("id", RANKED.format("row_number()", "price desc, id", "<= 3")),
    "runner_up": ("id", RANKED.format("row_number()", "price, id", "= 2")),
    "ranked": ("id", RANKED.format("rank()", "price", "< 3")),
    "dense": ("id", RANKED.format("dense_rank()", "price desc", "<= 2")),
    "named": ("id", """with t as (select customer_id, max(qty) as most from orders group by 1)
        select c.id, t.most, b.most as of_boss from customers c join t on t.customer_id = c.id
        left join t b on b.customer_id = c.boss"""),
    "united": ("word", "select region as word from customers union select category from products"),
    "appended": ("_key", """select 'c' || id as _key, name from customers
        union all select 'p' || id, category from products"""),
    "balance": ("product_id", """select product_id, sum(units) as units from (
        select product_id, units from stock union all select product_id, -qty from orders) t
        group by product_id"""),
    "buyers": ("id", """select id, name from customers c
        where exists (select 1 from orders o where o.customer_id = c.id and o.paid)"""),
    "unsold": ("id", """select * from products p where price > 0
        and not exists (select 1 from orders o where o.product_id = p.id and o.qty > 2)"""),
    "members": ("id", """select id, qty from orders
        where customer_id in (select id from customers where region = 'a')"""),
    "above_mean": ("id", """select id, (select count(*) from customers) as n from orders
        where amount > (select avg(amount) from orders)"""),
    "daily": ("window_start", """select window_start, count(*) as n
        from orders, tumble(placed, '1 day', zone => 'Europe/Berlin') group by window_start"""),
    "sliding": ("window_start window_end", """select window_start, window_end, max(qty) as most
        from orders, hop(placed, '1 day', '10 hours') group by window_start, window_end"""),
}
WORDS = ["'a'", "'b'", "'ä\"'"]
COLUMNS = {
    "customers": {"name": ["'Ann'", "'Bo'", "''"], "region": WORDS, "boss": range(12)},
    "products": {"category": WORDS, "price": [0, 1.5, 2, 9.99],
                 "tags": ["'{}'", "'{x,y}'", "'{x,x,NULL}'"]},
    "orders": {"customer_id": range(12), "product_id": range(12), "amount": [-1, 0.1, 5, 19.99],
               "qty": range(6), "weight": [0.25, -3.5, 1024], "paid": [True, False],
               "placed": [f"'2024-03-{day} {hour}:30Z'" for day in (30, 31) for hour in (1, 22)],
               "info": ["'{}'", """'{"via": "web"}'""", """'{"via": 7}'"""]}}


class Shop:
    def __init__(self, views):
        self.views = views
        self.random = random.Random(int(os.environ.get("WEIR_SEED", "1")))
        views.source(TABLES + self.transaction(150))

    def add(self, *names, **options):
        return [self.views.add(each, *QUERIES[each], **options) for each in names or QUERIES]

    def statement(self):
        pick = self.random.choice
        table = pick(["customers", "products", "orders", "orders", "stock"])
        key, other = (pick(range(40 if table == "orders" else 12)) for _ in range(2))
        if table == "stock":
            return pick([f"delete from stock where product_id = {key}",
                         f"insert into stock values ({key}, {pick(WORDS)}, {other}) "
                         f"on conflict (product_id, site) do update set units = {other}"])
        row = {name: str(pick([*values, *values, "null"]))
               for name, values in COLUMNS[table].items()}
        column = pick(list(row))
        insert = (f"insert into {table} values ({key}, {', '.join(row.values())}) "
                  "on conflict do nothing")
        update = f"update {table} set {column} = {row[column]} where "
        return pick([insert, insert, insert, update + f"id = {key}", update + f"id % 5 = {key}",
                     f"delete from {table} where id = {key}",
                     f"update {table} set id = {other} where id = {key} "
                     f"and {other} not in (select id from {table})"])

    def transaction(self, statements=8):
        return ";".join(self.statement() for _ in range(statements))

    def exercise(self, rounds, between=lambda: None):
        """Each step of each view must show a state that the database had, in their order."""
        views = self.views
        views.agree()
        history = {each: [views.answer(each)] for each in views.views.values()}
        for _ in range(rounds):
            for _ in range(4):
                views.source(self.transaction())
                for view, states in history.items():
                    states.append(views.answer(view))
            between()
            views.agree()
        for view, states in history.items():
            remaining = map(bag, states)
            for number, state in enumerate(view.states()):
                assert bag(state) in remaining, f"step {number} of {view.name} shows {state}"
