"""Transfers between two tables, and views whose every record must show the same total."""
import contextlib
import random
import threading

TOTAL = """select (select sum(balance) from checking) + sum(balance) as total,
    sum(moves) as moves from savings"""


class Bank:
    """gate() blocks a snapshot or back-fill in the middle while the test holds advisory lock 1."""

    def __init__(self, views, accounts=50):
        self.views, self.accounts = views, accounts
        self.random = random.Random(1)
        for table in ("checking", "savings"):
            views.source(f"""create table {table}(id int primary key, balance int, moves int);
                insert into {table} select g, 100, 0 from generate_series(1, {accounts}) g""")
        views.source("""analyze; create function gate() returns boolean language sql as
            'select true from pg_advisory_xact_lock_shared(1)'""")
        views.capture = {"partitions": 3}
        self.total = views.add("total", "", TOTAL)
        owners = views.add("owners", "branch", """select c.id % 10 as branch,
            sum(c.balance + s.balance) as balance, sum(s.moves) as moves
            from checking c join savings s on s.id = c.id group by 1""", partitions=3)
        views.source(f"create view owners as {owners.sql}")
        self.chained = views.add("chained", "", "select sum(balance) as total, "
                                 "sum(moves) as moves from owners")

    def transfer(self):
        payer, payee, amount = (self.random.randint(1, self.accounts) for _ in range(3))
        return f"""update checking set balance = balance - {amount} where id = {payer};
            update savings set balance = balance + {amount}, moves = moves + 1
            where id = {payee};"""

    @contextlib.contextmanager
    def busy(self, transaction=None):
        def write():
            with contextlib.closing(self.views.source.connect()) as session:
                while not stopping.wait(0.005):
                    session.cursor().execute(transaction or self.transfer())

        stopping = threading.Event()
        thread = threading.Thread(target=write)
        thread.start()
        try:
            yield
        finally:
            stopping.set()
            thread.join()

    def progress(self, steps=3):
        for view in self.total, self.chained:
            wanted = len(view.records) + steps
            self.views.until(lambda v=view, n=wanted: len(v.records) >= n, f"steps of {view.name}")

    def check(self):
        self.views.agree(self.total, self.chained)
        for view in self.total, self.chained:
            rows = view.values()
            wrong = [each for each in rows if each["total"] != self.accounts * 200]
            assert not wrong, f"{view.name} showed {wrong[:3]}"
            moves = [each["moves"] for each in rows]
            assert moves == sorted(moves), f"{view.name} went back in time"
