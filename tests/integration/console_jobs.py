"""A client of the routes below /jobs."""
from node import wait_for
from workers import SECONDS, basic_login


class Jobs:
    """A job is its latest status, with all items so far. `login` is USER:PASSWORD."""

    def __init__(self, rest, login=None):
        self.rest = rest
        self.headers = {"Authorization": basic_login(login)} if login else {}

    def call(self, method, path, body=None):
        return self.rest.call(method, f"/jobs/{path}", body, self.headers)

    def start(self, kind, **body):
        answer = self.call("POST", kind, body)
        assert answer.status == 202, answer
        return answer.body

    def poll(self, job):
        while True:
            answer = self.call("GET", f"{job['id']}?cursor={job['cursor']}")
            assert answer.status == 200, answer
            job.update(answer.body, items=job["items"] + answer.body["items"])
            if not job["more"]:
                return job

    def wait(self, job, condition=lambda _job: False):
        """Until the job ends, or meets the condition."""
        wait_for(lambda: self.poll(job)["state"] != "running" or condition(job), SECONDS, "a job")
        return job

    def run(self, kind, **body):
        return self.wait(self.start(kind, **body))

    def items(self, kind, **body):
        job = self.run(kind, **body)
        assert job["state"] == "done", job
        return job["items"]

    def follow(self, topic):
        """Returns once the job has read the records that are already there."""
        job = self.start("records", topic=topic, follow=True)
        assert self.wait(job, lambda job: "progress" in job)["state"] == "running", job
        return job

    def cancel(self, job):
        assert self.call("DELETE", job["id"]).status == 204
